package cli

import (
	"context"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/reports"
)

func TestPolicyTimesThePlansFirstReplacement(t *testing.T) {
	s := newReadyApp(t)
	plan := strings.NewReplacer("data-lost", "quorum-lost", "./cluster", "systemd", "24h", "24h, sizes: [1MiB]").Replace(smallPlan)
	writeInput(t, planfile.Name, plan+"    expect-loss: snapshot\n    replacement: [booted, prepared]\n")
	s.call("policy --dry-run", exitHeld, "runbook.replacement booted")
	s.same("the warnings", strings.Count(s.stderr.String(), "replacement"), "0")

	run := s.run
	timed := map[harness.Replacement]int{}
	s.run = func(ctx context.Context, rt harness.Runtime, sc harness.Scenario, o drill.Options) (reports.Report, error) {
		timed[o.Replacement]++
		return run(ctx, rt, sc, o)
	}
	s.call("policy --out firedrill-runs/1", exitHeld)
	s.call("policy --replacement prepared --out firedrill-runs/2", exitHeld)
	s.same("the drills", timed, "map[booted:4 prepared:4]")
	s.call("status --json", exitInconclusive, `"name":"restore time","state":"passed"`, "firedrill-runs/1")

	s.edit("booted, prepared", "empty, booted")
	s.call("status --json", exitInconclusive, `"name":"restore time","state":"changed since"`)
}
