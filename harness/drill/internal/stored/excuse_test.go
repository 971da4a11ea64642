package stored

import (
	"slices"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestAnExcuseChangesOnlyViolationsThatAreNoHarm(t *testing.T) {
	for name, c := range map[string]struct {
		finding harness.Finding
		want    harness.Verdict
	}{
		"a violated promise":   {harness.Finding{Check: "members-are", Kind: harness.Promise, Verdict: harness.Violated}, harness.Inconclusive},
		"a promise that held":  {harness.Finding{Check: "members-are", Kind: harness.Promise, Verdict: harness.Held}, harness.Held},
		"a premise":            {harness.Finding{Check: "etcd-died", Kind: harness.Premise, Verdict: harness.Violated}, harness.Violated},
		"harm with an outcome": {harness.Finding{Check: "backups-kept", Kind: harness.Promise, Verdict: harness.Violated, Outcome: "gone"}, harness.Violated},
	} {
		excused := excuseAllBut(permanentHarm, []harness.Finding{c.finding}, "the runbook", "a program is missing")
		at := slices.IndexFunc(excused, func(f harness.Finding) bool { return f.Check == c.finding.Check })
		if got := excused[at].Verdict; got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
