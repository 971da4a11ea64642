package scenarios_test

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/fixtures/debian"
)

// planBaseline is the release with which BenchmarkGeneratedPlan compares this tree.
const planBaseline = "34ccbfc1"

// BenchmarkGeneratedPlan lets this tree and the baseline each run the plan of their own `init`, and reports the ratios. It needs
// Git's history and an idle machine, because it counts the CPU time of all processes.
func BenchmarkGeneratedPlan(b *testing.B) {
	base := debian.BaseImage(b)
	b.Setenv("FIREDRILL_BASE_IMAGE", base)
	released, ours := buildRelease(b, planBaseline), buildCommand(b, "..")
	for b.Loop() {
		after := costsOfPlan(b, ours, base)
		before := costsOfPlan(b, released, base)
		for i, command := range planCommands {
			b.Logf("%s: %.1f s and %.1f s of CPU time; at %s, %.1f s and %.1f s", command, after[i].wall, after[i].cpu, planBaseline, before[i].wall, before[i].cpu)
			name := strings.ReplaceAll(command, " -", "")
			b.ReportMetric(after[i].wall/before[i].wall, name+"-wall-ratio")
			b.ReportMetric(after[i].cpu/before[i].cpu, name+"-cpu-ratio")
		}
	}
}

var planCommands = []string{"test --dry-run", "test", "status"}

// costsOfPlan returns the cost of each of planCommands. All drills must hold.
func costsOfPlan(b *testing.B, program, baseImage string) (costs []cost) {
	costOf(b, program, baseImage, 1) // builds the images
	dir := filepath.Join(b.TempDir(), "plan")
	mustSucceed(b, exec.Command(program, "init", dir))
	for _, command := range planCommands {
		cmd := exec.Command(program, strings.Fields(command)...)
		cmd.Dir = dir
		cpuBefore := machineCPU(b)
		began := time.Now()
		output, err := cmd.CombinedOutput()
		costs = append(costs, cost{wall: time.Since(began).Seconds(), cpu: machineCPU(b) - cpuBefore})
		if testing.Verbose() {
			_, _ = os.Stdout.Write(output)
		}

		const exitBroken = 3
		exit, hasExited := errors.AsType[*exec.ExitError](err)
		isNotReady := command == "status" && hasExited && exit.ExitCode() < exitBroken // no sweep or rehearsal has run
		if err != nil && !isNotReady {
			b.Errorf("%s: %v\n%s", cmd, err, output)
		}
	}
	return costs
}
