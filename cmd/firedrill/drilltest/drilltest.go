package drilltest

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/recovery"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
	"github.com/etcd-firedrill/firedrill/scenarios"
)

// T is the part of testing.TB and of GinkgoT() that this package uses.
type T interface {
	Helper()
	Cleanup(func())
	Failed() bool
	Logf(format string, args ...any)
	Fatalf(format string, args ...any)
}

// Scenario returns a disaster or a scenario of `firedrill list`, in which the runbook at this path recovers the cluster. If runbook
// is empty, a scenario keeps its documented procedure.
func Scenario(t T, name, runbook string) harness.Scenario {
	t.Helper()
	all := slices.Concat(scenarios.Disasters(), scenarios.All())
	var names []string
	for _, s := range all {
		names = append(names, s.Name)
	}
	at := slices.Index(names, name)
	if at < 0 {
		t.Fatalf("%v", words.Unknown("scenario", name, names, "firedrill list shows the names"))
	}
	if runbook == "" {
		return all[at]
	}

	path, err := filepath.Abs(runbook)
	if err != nil {
		t.Fatalf("find the runbook %s: %v", runbook, err)
	}
	return all[at].Changed(func(s *harness.Scenario) { s.Recover = recovery.Runbook{Path: path} })
}

// Run runs a drill, and removes its hosts. Unless the drill passes, Run fails the test with the verdict and its cause. A runbook
// requires Options.Cluster, or Options.AllowUnsafeRunbook to run on this machine.
//
// If Options.Seed is 0, the seed is random. If Options.Out is empty, the evidence is in a temporary directory, which remains only
// if the test fails.
func Run(ctx context.Context, t T, s harness.Scenario, o drill.Options) reports.Report {
	t.Helper()
	if err := validate(s, o); err != nil {
		t.Fatalf("%s", harness.Printable(err.Error()))
	}
	if o.Out == "" {
		o.Out = evidenceDir(t)
	}
	if o.Seed == 0 {
		o.Seed = 1 + rand.Int64N(math.MaxInt32)
	}
	if o.Rerun == "" {
		o.Rerun = fmt.Sprintf("CGO_ENABLED=0 go test  # with Options.Seed = %d", o.Seed)
	}

	report, err := runOnNewHosts(ctx, s, o)
	if err != nil {
		t.Fatalf("the drill has no verdict, because firedrill broke: %s", harness.Printable(err.Error()))
	}
	style := render.Style{Brief: true}
	if report.Verdict != harness.Held {
		t.Fatalf("%s", style.Summary(report))
	}
	t.Logf("%s", style.Short(report))
	return report
}

// validate returns an error for a drill that must not start.
func validate(s harness.Scenario, o drill.Options) error {
	if !calledMain {
		return hint.Add(errors.New("the test binary cannot run on the drill's hosts"), "add: func TestMain(m *testing.M) { drilltest.Main(m) }")
	}
	return drill.Validate(s, o)
}

// evidenceDir returns a new directory, which is removed after a test that passes.
func evidenceDir(t T) string {
	t.Helper()
	dir, err := os.MkdirTemp("", "drilltest-")
	if err != nil {
		t.Fatalf("create a directory for the evidence: %v", err)
	}
	t.Cleanup(func() {
		if t.Failed() {
			return
		}
		if err := os.RemoveAll(dir); err != nil {
			t.Fatalf("remove the evidence: %v", err)
		}
	})
	return dir
}

func runOnNewHosts(ctx context.Context, s harness.Scenario, o drill.Options) (reports.Report, error) {
	rt, err := cli.NewRuntime(ctx, o.Cluster, o.EtcdArgs)
	if err != nil {
		return reports.Report{}, err
	}
	if closer, ok := rt.(io.Closer); ok {
		defer closer.Close()
	}
	return drill.Run(ctx, rt, s, o)
}
