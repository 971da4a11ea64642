package scenarios_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"testing"
	"time"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/fixtures/debian"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/container"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/recovery"
	"github.com/etcd-firedrill/firedrill/reports/statistics"
)

// BenchmarkAnsibleRecording times a playbook with and without the recording, in alternating pairs on the hosts of one drill.
// The median of the pairs' ratios should be at most 1.15.
func BenchmarkAnsibleRecording(b *testing.B) {
	const pairs, hosts = 4, 3
	g, project := NewWithT(b), b.TempDir()
	rt, err := container.New(b.Context(), container.Options{BaseImage: debian.BaseImage(b)})
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(os.CopyFS(project, os.DirFS("testdata/recording"))).To(Succeed())
	g.Expect(os.CopyFS(project, os.DirFS(realRunbook(".")))).To(Succeed())
	lost := named("data-lost")
	lost.Recover = recovery.Runbook{Path: filepath.Join(project, "pairs.sh")}
	for b.Loop() {
		options := drill.Options{Seed: 1, Out: b.TempDir(), Cluster: "systemd", Runbook: drill.RunbookOptions{Args: []string{strconv.Itoa(pairs)}}}
		options.Within = time.Hour
		report, err := drill.Run(b.Context(), rt, lost, options)
		g.Expect(err).NotTo(HaveOccurred())
		g.Expect(report.Verdict).To(Equal(harness.Held), "%s", explain(report))

		steps := evidenceOf(b, report).Steps
		with, without := playTimes(steps, "recorded"), playTimes(steps, "bare")
		b.Logf("seconds with the recording: %.1f; without: %.1f", with, without)
		g.Expect([][]float64{with, without}).To(HaveEach(HaveLen(pairs)))
		var lastTasks []string
		for _, step := range steps {
			if step.Name == "Clean up" {
				lastTasks = append(lastTasks, step.Host)
			}
		}
		g.Expect(lastTasks).To(HaveLen((1+pairs)*hosts), "only the warm-up and one run of each pair must be recorded")

		var ratios []float64
		for pair := range pairs {
			ratios = append(ratios, with[pair]/without[pair])
		}
		b.ReportMetric(statistics.Median(with), "s-recorded")
		b.ReportMetric(statistics.Median(without), "s-bare")
		b.ReportMetric(statistics.Median(ratios), "ratio")
	}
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
