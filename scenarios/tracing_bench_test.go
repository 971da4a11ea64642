package scenarios_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/fixtures/debian"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/container"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/recovery"
	"github.com/etcd-firedrill/firedrill/reports/statistics"
)

// pairs is how often a benchmark times its command with and without the recording.
const pairs = 4

// BenchmarkAnsibleRecording times a playbook. The ratio should be at most 1.15.
func BenchmarkAnsibleRecording(b *testing.B) {
	for b.Loop() {
		steps := timePairs(b, drill.Options{}, "ansible-playbook", "tasks.yml")
		expectRecorded(b, steps, "Clean up", 1+pairs)
	}
}

// BenchmarkScriptRecording times ssh-restore.sh on two databases, by the size of their values. The ratio should be at most 1.10.
func BenchmarkScriptRecording(b *testing.B) {
	const valueSize = 512
	for _, mebibytes := range []int{100, 1024} {
		b.Run(fmt.Sprint(mebibytes, "MiB"), func(b *testing.B) {
			keys := mebibytes << 20 / valueSize
			for b.Loop() {
				steps := timePairs(b, drill.Options{PreloadKeys: keys, ValueSize: valueSize}, "bash", "ssh-restore.sh", backup)
				expectRecorded(b, steps, "systemctl stop etcd", 2+pairs)
			}
		})
	}
}

// timePairs runs a command in alternating pairs on the hosts of one drill, and reports the median of the pairs' ratios.
func timePairs(b *testing.B, options drill.Options, command ...string) []harness.StepRecord {
	g, project := NewWithT(b), b.TempDir()
	rt, err := container.New(b.Context(), container.Options{BaseImage: debian.BaseImage(b)})
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(os.CopyFS(project, os.DirFS("testdata/recording"))).To(Succeed())
	g.Expect(os.CopyFS(project, os.DirFS(realRunbook(".")))).To(Succeed())
	lost := named("data-lost").Changed(func(s *harness.Scenario) {
		s.Recover = recovery.Runbook{Path: filepath.Join(project, "pairs.sh")}
		s.Promises, s.Hazards = []harness.Check{check.ProcedureCompleted{}}, nil // each restore loses the writes since the last
	})
	options.Seed, options.Out, options.Cluster, options.Within = 1, b.TempDir(), "systemd", time.Hour
	options.Runbook.Args = append([]string{strconv.Itoa(pairs)}, command...)
	report, err := drill.Run(b.Context(), rt, lost, options)
	g.Expect(err).NotTo(HaveOccurred())

	steps := evidenceOf(b, report).Steps
	with, without := playTimes(steps, "recorded"), playTimes(steps, "bare")
	b.Logf("seconds with the recording: %.1f; without: %.1f", with, without)
	g.Expect([][]float64{with, without}).To(HaveEach(HaveLen(pairs)), "%s", explain(report))
	var ratios []float64
	for pair := range pairs {
		ratios = append(ratios, with[pair]/without[pair])
	}
	b.ReportMetric(statistics.Median(with), "s-recorded")
	b.ReportMetric(statistics.Median(without), "s-bare")
	b.ReportMetric(statistics.Median(ratios), "ratio")
	return steps
}

// expectRecorded fails unless m1 has so many steps of a name, which shows that the bare runs were not recorded.
func expectRecorded(b *testing.B, steps []harness.StepRecord, name string, want int) {
	named := slices.DeleteFunc(steps, func(s harness.StepRecord) bool { return s.Host != "m1" || !strings.Contains(s.Name, name) })
	NewWithT(b).Expect(named).To(HaveLen(want))
}

// playTimes returns the seconds that pairs.sh has printed for the runs of this name.
func playTimes(steps []harness.StepRecord, name string) (times []float64) {
	took := regexp.MustCompile(name + ` took (\d+\.\d+)`)
	for _, step := range steps {
		for _, m := range took.FindAllStringSubmatch(step.Output.Stdout, -1) {
			seconds, _ := strconv.ParseFloat(m[1], 64) // the pattern admits only numbers
			times = append(times, seconds)
		}
	}
	return times
}
