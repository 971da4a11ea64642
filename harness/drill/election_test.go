package drill_test

import (
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/fault"
)

// A runbook for one lost member may rely on the others, and need not try again.
func TestRecoveryBeginsAfterASlowElection(t *testing.T) {
	needs.Declare(t, needs.Hosts, needs.Slow)
	t.Parallel()
	s := byHand(t, "etcdctl put key value\n")
	s.Given.Members = 3
	s.Break = []harness.Fault{fault.LoseHost{Who: harness.Leader}}
	s.Promises = []harness.Check{check.ProcedureCompleted{}}
	report, err := newRig(t).run(t.Context(), t, s, drill.Options{EtcdArgs: []string{"--election-timeout=5000"}, Patience: time.Second})
	if err != nil {
		t.Fatal(err)
	}
	if f := findingOf(t, report, "procedure-completed"); f.Verdict != harness.Held {
		t.Errorf("got %s: %s, want that the runbook completes", f.Verdict, f.Detail)
	}
}
