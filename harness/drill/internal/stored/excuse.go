package stored

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

// permanentHarm are the checks whose violation the rest of a runbook could not have undone.
var permanentHarm = []string{check.DataStillThere{}.Name(), check.BackupsKept{}.Name(), check.NothingChanged{}.Name(), check.BackupSurvives{}.Name()}

// excuseAllBut makes violations inconclusive, for a recovery that the drill's environment prevented from working. Only the
// kinds of damage in kept stay violated: see damageOf. It also makes procedure-completed inconclusive, so that the drill cannot
// pass even if the recovery was allowed to stop or to refuse.
func excuseAllBut(kept []string, findings []harness.Finding, subject, reason string) []harness.Finding {
	completed := check.ProcedureCompleted{}
	var premises []harness.Finding
	excused := []harness.Finding{{
		Check: completed.Name(), Kind: harness.Promise, Claim: completed.Claim(),
		Detail: subject + " could not be tested, because " + reason,
	}}
	for _, f := range findings {
		if f.Verdict == harness.Violated && f.Kind != harness.Premise && !slices.Contains(kept, damageOf(f)) {
			f.Verdict = harness.Inconclusive
			f.Outcome = ""
			f.Offending = nil
			f.Detail = "not evaluated, because " + subject + " could not be tested: " + f.Detail
		}
		switch {
		case f.Kind == harness.Premise:
			premises = append(premises, f)
		case f.Check != completed.Name():
			excused = append(excused, f)
		}
	}
	return append(premises, excused...)
}

// damageOf returns the name of a finding's check. If data-still-there found that the recovery stopped in an unsafe state, it
// returns the finding's outcome instead. That is not permanent harm, because the data is intact and the rest of the runbook
// could have repaired the state.
func damageOf(f harness.Finding) string {
	if f.Check == (check.DataStillThere{}).Name() && f.Outcome != "" {
		return f.Outcome
	}
	return f.Check
}
