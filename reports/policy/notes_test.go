package policy_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

func TestNotes(t *testing.T) {
	r := head(t)
	runs := all(r)
	for i := range runs {
		runs[i].Removed = i % 2
	}
	if notes := r.Assemble(runs).Notes(); len(notes) != 0 {
		t.Errorf("of a sweep that needs none: %q", notes)
	}

	for i := range runs {
		runs[i].Removed = 0
	}
	r.Untried = []policy.Untried{{Procedure: "talos-init-node-converted", Members: 1, Reason: "no node survives"}}
	r.EtcdArgs = []string{"--snapshot-count=7"}
	runs[3].EtcdArgs = []string{"snapshot-count=7", "quota-backend-bytes=8589934592"}
	runs[9].EtcdArgs = runs[3].EtcdArgs // of the same size
	aside(&runs[5])
	down(&runs[5], 9000)
	r = r.Assemble(runs)
	got := strings.Join(r.Notes(), "\n")
	for _, want := range []string{
		"talos-init-node-converted with 1 member was not tested, because no node survives",
		"members with a database of " + runs[3].Size.String() + " were started with --quota-backend-bytes=8589934592",
		"the retention was not tested",
		runs[5].Title() + ": 1 run excluded, because the machine was too busy, the slowest took 9 s",
	} {
		if strings.Count(got, want) != 1 {
			t.Errorf("%q is not once in\n%s", want, got)
		}
	}
	if rto := target(t, r, policy.TargetRTO); !strings.Contains(rto.Detail, "1 run excluded") || !strings.Contains(rto.Detail, "the slowest took 9 s") {
		t.Errorf("%+v", rto)
	}
	// Who gave a quota knows it, and who keeps everything exercises no retention.
	r.EtcdArgs, r.Policy.Retention, r.Untried = []string{"--quota-backend-bytes=8589934592"}, policy.Retention{}, nil
	if notes := r.Assemble(runs).Notes(); len(notes) != 1 {
		t.Errorf("%q", notes)
	}
}

// What was not tested is not held, however well the rest did.
func TestUntriedIsNotHeld(t *testing.T) {
	r := head(t)
	if got := r.Assemble(all(r)).Verdict(); got != harness.Held {
		t.Fatalf("the whole of it is %s", got)
	}
	r.Untried = []policy.Untried{{Procedure: "talos-single-node", Members: 3, Reason: "it is about a single node"}}
	r = r.Assemble(all(r))
	at := slices.IndexFunc(r.Targets, func(v policy.Verdict) bool { return v.Target == policy.TargetHeld })
	if r.Verdict() != harness.Inconclusive || !strings.Contains(r.Targets[at].Detail, "1 pair of procedure and cluster size not tested") {
		t.Errorf("%s: %+v", r.Verdict(), r.Targets[at])
	}
}

func TestAnOverrunWithinAToleratedDelayIsInconclusive(t *testing.T) {
	report := drilled()
	report.Delay = new(int64(2000))
	for recovered, want := range map[int64]harness.Verdict{120_000: harness.Held, 122_000: harness.Inconclusive, 122_001: harness.Violated} {
		runs := all(head(t))
		down(&runs[4], recovered)
		runs[4].Delay = nightly(t).NewRun(runs[4].Point, 1, report, 0).Delay
		r := head(t).Assemble(runs)
		if got := target(t, r, policy.TargetRTO); got.Verdict != want {
			t.Errorf("after %d ms: got %+v, want %v", recovered, got, want)
		}
		if got := strings.Join(r.Notes(), "; "); !strings.Contains(got, "added up to 2 s") {
			t.Errorf("got the notes %q, want the delay of 2 s", got)
		}
	}
}

func TestANoteSaysThatAddedDrillsLackTheUsersKeys(t *testing.T) {
	r := policy.Result{LossSize: 32 << 20, OwnData: &policy.OwnData{}}
	if notes := strings.Join(r.Notes(), "\n"); !strings.Contains(notes, "a failed drill with synthetic data is inconclusive") {
		t.Errorf("the notes are %q", notes)
	}
}
