package stored

import (
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestAFullEngineDiskExcusesOnlyAFailedRunbookThatDidNoHarm(t *testing.T) {
	for name, c := range map[string]struct {
		full             bool
		failed, violated string
		want             harness.Verdict
	}{
		"the disk is full":      {true, "line 3", "service-restored", harness.Inconclusive},
		"it only says so":       {false, "no space left on device", "service-restored", harness.Violated},
		"the runbook completed": {true, "", "service-restored", harness.Violated},
		"it deleted the data":   {true, "line 3", "data-still-there", harness.Violated},
	} {
		ev := &harness.Evidence{EngineDiskFull: c.full, Procedure: harness.ProcedureRecord{Failed: c.failed}}
		findings := withExcuse(ev, []harness.Finding{{Check: c.violated, Kind: harness.Promise, Verdict: harness.Violated}})
		if got := harness.Judge(findings, false); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestAFullEngineDiskLeavesAHeldFindingAlone(t *testing.T) {
	ev := &harness.Evidence{EngineDiskFull: true, Procedure: harness.ProcedureRecord{Failed: "line 3"}}
	findings := withExcuse(ev, []harness.Finding{{Check: "service-restored", Kind: harness.Promise, Verdict: harness.Held}})
	if got := findings[len(findings)-1]; got.Verdict != harness.Held {
		t.Errorf("got %+v, want it held", got)
	}
}
