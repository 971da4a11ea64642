package stored

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

// harm are the checks whose violation the rest of a runbook could not have undone.
var harm = []string{check.DataStillThere{}.Name(), check.BackupsKept{}.Name(), check.NothingChanged{}.Name(), check.BackupSurvives{}.Name()}

// excuseLacks returns the findings of a runbook that could not do its work, because the drill's machines lack something. Only harm
// stays violated. The drill cannot hold either, even if the runbook was free to stop or to refuse.
func excuseLacks(ev *harness.Evidence, findings []harness.Finding) []harness.Finding {
	var names []string
	for _, l := range ev.Runbook.FatalLacks() {
		name := l.Name
		switch l.Kind {
		case harness.LacksNetwork:
			name = "a way to " + name
		case harness.LacksAnswer:
			name = "an answer for " + name
		default:
		}
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	if len(names) == 0 || ev.Procedure.Completed && harness.Judge(findings, ev.Strict) == harness.Held {
		return findings
	}
	completed := check.ProcedureCompleted{}
	var premises []harness.Finding
	excused := []harness.Finding{{
		Check: completed.Name(), Kind: harness.Promise, Claim: completed.Claim(),
		Detail: "the runbook could not do its work, because the drill's machines lack " + words.And(names),
	}}
	for _, f := range findings {
		if f.Verdict == harness.Violated && f.Kind != harness.Premise && !slices.Contains(harm, f.Check) {
			f.Verdict, f.Outcome, f.Offending = harness.Inconclusive, "", nil
			f.Detail = "not judged, because the runbook could not do its work: " + f.Detail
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
