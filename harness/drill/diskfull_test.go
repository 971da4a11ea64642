package drill

import (
	"context"
	"fmt"
	"strings"
	"syscall"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site/sitetest"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/trial"
)

// A full disk is a finding once a manual recovery has begun. Before that it is a fault of this machine.
func TestDiskFullDuringManualRecoveryIsAFinding(t *testing.T) {
	for name, c := range map[string]struct {
		manual bool
		marks  []harness.Mark
		ends   bool
		kept   int
	}{
		"before the strike":        {true, []harness.Mark{harness.SteadyStateSeen}, true, 0},
		"before the recovery":      {true, []harness.Mark{harness.Struck}, true, 0},
		"during a manual recovery": {true, []harness.Mark{harness.Struck, harness.ProcedureBegan}, false, 2},
		"after it":                 {true, []harness.Mark{harness.Struck, harness.ProcedureBegan, harness.Collected}, false, 0},
		"during a documented one":  {false, []harness.Mark{harness.Struck, harness.ProcedureBegan}, true, 0},
	} {
		t.Run(name, func(t *testing.T) {
			d, ctx := fillable(t, c.manual, c.marks...)
			for _, host := range []string{"m1", "m2", "m1"} {
				d.noSpace(host)
			}
			if ended := ctx.Err() != nil; ended != c.ends || len(d.recorder.Evidence().FullDisks) != c.kept {
				t.Errorf("got ended=%v (%v) and the full disks %+v, want ended=%v and %d disks", ended, context.Cause(ctx), d.recorder.Evidence().FullDisks, c.ends, c.kept)
			}
		})
	}
}

// An etcd that ends because its disk is full looks like one that was refused, so a trial that meets a full disk is not
// counted.
func TestATrialOnAFullDiskDoesNotCount(t *testing.T) {
	for name, c := range map[string]struct {
		full bool
		err  error
		ran  bool
	}{
		"there is room":            {false, nil, true},
		"etcd finds no space":      {true, nil, false},
		"a host is not powered on": {false, fmt.Errorf("power on m3: %w", syscall.ENOSPC), false},
	} {
		d, ctx := fillable(t, true, harness.Struck, harness.ProcedureBegan, harness.Collected)
		record, err := d.runTrial(ctx, tried(func() (harness.TrialRecord, error) {
			if c.full {
				d.noSpace("m1")
			}
			return harness.TrialRecord{Ran: true}, c.err
		}))
		if err != nil || record.Ran != c.ran || !c.ran && !strings.Contains(record.Reason, "disk is full") {
			t.Errorf("%s: got %+v, %v, want Ran=%v, and a full disk as the reason if it did not run", name, record, err, c.ran)
		}
	}
}

// tried is a trial of the test's own.
type tried func() (harness.TrialRecord, error)

func (tried) String() string                                                        { return "tried" }
func (tried) Spec() harness.TrialSpec                                               { return trial.KillOneMember{}.Spec() }
func (f tried) Try(context.Context, harness.Recovered) (harness.TrialRecord, error) { return f() }

// fillable is a drill that is as far as these marks, recovered by hand or not.
func fillable(t *testing.T, manual bool, marks ...harness.Mark) (*drill, context.Context) {
	t.Helper()
	ctx, abort := context.WithCancelCause(t.Context())
	s := sitetest.Build(t, 0)
	d := &drill{site: s.Site, recorder: s.Recorder, abort: abort}
	d.recorder.Broke = func(host string, err error) { d.abortWith(breakage{host: host, err: err}) }
	d.plan.kind.manual = manual
	for _, m := range marks {
		d.recorder.Mark(m)
	}
	return d, ctx
}
