package stored

import (
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestAFatalLackExcusesEverythingButHarm(t *testing.T) {
	for _, c := range []struct {
		fatal, completed bool
		check            string
		found, want      harness.Verdict
	}{
		{true, false, "procedure-completed", harness.Violated, harness.Inconclusive},
		{true, false, "every-member-serves", harness.Violated, harness.Inconclusive},
		{true, false, "procedure-refused", harness.Held, harness.Inconclusive},
		{true, false, "data-still-there", harness.Held, harness.Inconclusive},
		{true, false, "data-still-there", harness.Violated, harness.Violated},
		{true, false, "backups-kept", harness.Violated, harness.Violated},
		{true, false, "nothing-left-running", harness.Violated, harness.Inconclusive},
		{true, true, "every-member-serves", harness.Violated, harness.Inconclusive},
		{true, true, "every-member-serves", harness.Held, harness.Held},
		{false, false, "procedure-completed", harness.Violated, harness.Violated},
	} {
		ev := &harness.Evidence{}
		ev.Procedure.Completed = c.completed
		ev.Runbook.Lacks = []harness.Lack{{Kind: harness.LacksProgram, Name: "kubectl", Fatal: c.fatal}}
		findings := excuseLacks(ev, []harness.Finding{{Check: c.check, Kind: harness.Promise, Verdict: c.found}})
		if got := harness.Judge(findings, false); got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}
