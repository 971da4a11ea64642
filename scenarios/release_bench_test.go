package scenarios_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/fixtures/debian"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/statistics"
)

const (
	// baseline is the release with which BenchmarkAgainstRelease compares this tree.
	baseline = "b4bb7dd4"
	// singleDrills is how many drills each version runs alone, and batchSize how many it runs by one command.
	singleDrills = 3
	batchSize    = 3
)

// BenchmarkAgainstRelease runs the README's drill on real hosts by this tree and by the baseline, in turns, and reports the ratios.
// It needs Git's history and an idle machine, because it counts the CPU time of all processes.
func BenchmarkAgainstRelease(b *testing.B) {
	programs := []string{buildRelease(b, baseline), buildCommand(b, "..")}
	for b.Loop() {
		var bases [2]string
		var first, further [2]float64
		var cpu, beside [2][]float64
		for i, program := range programs {
			bases[i] = unusedBaseImage(b)
			first[i] = costOf(b, program, bases[i], 1).wall
		}
		for range singleDrills {
			for i, program := range programs {
				c := costOf(b, program, bases[i], 1)
				cpu[i] = append(cpu[i], c.cpu)
				beside[i] = append(beside[i], c.besideRunbook)
			}
		}
		for i, program := range programs {
			further[i] = (costOf(b, program, bases[i], batchSize).besideRunbook - statistics.Median(beside[i])) / (batchSize - 1)
		}
		b.Logf("seconds of %s and of this tree: CPU %.1f; beside the runbook %.1f; further drill %.1f; first drill %.1f", baseline, cpu, beside, further, first)
		b.ReportMetric(statistics.Median(cpu[1])/statistics.Median(cpu[0]), "cpu-ratio")
		b.ReportMetric(statistics.Median(beside[1])/statistics.Median(beside[0]), "wall-ratio")
		b.ReportMetric(further[1]/further[0], "further-drill-ratio")
		b.ReportMetric(first[1]/first[0], "first-drill-ratio")
	}
}

// BenchmarkDocker runs the README's drill with Docker and with systemd, in turns. Beside the runbook, the ratio should be at most 1.5.
func BenchmarkDocker(b *testing.B) {
	program, base := buildCommand(b, ".."), debian.BaseImage(b)
	for b.Loop() {
		var docker, systemd []float64
		for range singleDrills { // the median leaves out the drill that builds the images
			docker = append(docker, costOn(b, program, base, 1, "docker", "docker-restore.sh").besideRunbook)
			systemd = append(systemd, costOf(b, program, base, 1).besideRunbook)
		}
		b.Logf("seconds beside the runbook: with Docker %.1f; with systemd %.1f", docker, systemd)
		b.ReportMetric(statistics.Median(docker)/statistics.Median(systemd), "wall-ratio")
	}
}

// cost is in seconds.
type cost struct{ wall, besideRunbook, cpu float64 }

// costOf runs the README's drill so many times by one command. All must hold.
func costOf(b *testing.B, program, baseImage string, drills int) cost {
	return costOn(b, program, baseImage, drills, "systemd", "ssh-restore.sh")
}

// costOn is costOf with another cluster and its runbook.
func costOn(b *testing.B, program, baseImage string, drills int, cluster, runbook string) cost {
	g, out := NewWithT(b), b.TempDir()
	cpuBefore := machineCPU(b)
	began := time.Now()
	mustSucceed(b, exec.Command(program, "run", "quorum-lost", "--cluster", cluster, "--runbook", realRunbook(runbook), "--arg", backup, "--input", "yes",
		"--base-image", baseImage, "--out", out, "--seed", "1", "--repeat", strconv.Itoa(drills)))
	wall := time.Since(began).Seconds()
	c := cost{wall: wall, besideRunbook: wall, cpu: machineCPU(b) - cpuBefore}

	dirs, err := filepath.Glob(filepath.Join(out, "*-quorum-lost-*"))
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(dirs).To(HaveLen(drills))
	for _, dir := range dirs {
		marks := evidenceOf(b, reports.Report{Directory: dir}).Marks
		c.besideRunbook -= (marks[harness.ProcedureEnded] - marks[harness.ProcedureBegan]).Seconds()
	}
	return c
}

// machineCPU returns the seconds for which the cores have worked since the boot. See proc_stat(5).
func machineCPU(b *testing.B) float64 {
	const ticksPerSecond = 100
	stat, err := os.ReadFile("/proc/stat")
	NewWithT(b).Expect(err).NotTo(HaveOccurred())
	var user, nice, system, idle, iowait, irq, softirq float64
	_, err = fmt.Sscanf(string(stat), "cpu %f %f %f %f %f %f %f", &user, &nice, &system, &idle, &iowait, &irq, &softirq)
	NewWithT(b).Expect(err).NotTo(HaveOccurred())
	return (user + nice + system + irq + softirq) / ticksPerSecond
}

// unusedBaseImage returns a copy of the base image on which nothing has been built. The images on top of it inherit its label.
func unusedBaseImage(b *testing.B) string {
	label := fmt.Sprint("firedrill.benchmark=", time.Now().UnixNano())
	tag := strings.Replace(label, "=", ":", 1)
	build := exec.Command("docker", "build", "--label", label, "--tag", tag, "-")
	build.Stdin = strings.NewReader("FROM " + debian.BaseImage(b))
	mustSucceed(b, build)
	b.Cleanup(func() {
		mustSucceed(b, exec.Command("docker", "image", "prune", "--all", "--force", "--filter", "label="+label))
	})
	return tag
}

// buildRelease builds firedrill as it was at a commit.
func buildRelease(b *testing.B, commit string) string {
	tree := b.TempDir()
	mustSucceed(b, exec.Command("sh", "-c", `git -C .. archive "$0" | tar -x -C "$1"`, commit, tree))
	return buildCommand(b, tree)
}

// buildCommand builds firedrill from a tree, as `make build` does.
func buildCommand(t testing.TB, tree string) string {
	program := filepath.Join(t.TempDir(), "firedrill")
	mustSucceed(t, exec.Command("env", "CGO_ENABLED=0", "go", "build", "-C", tree, "-trimpath", "-o", program, "./cmd/firedrill"))
	return program
}

func mustSucceed(t testing.TB, cmd *exec.Cmd) {
	t.Helper()
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, out)
	}
}
