package stored

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

// permanentHarm are the checks whose violation the rest of a runbook could not have undone.
var permanentHarm = []string{check.DataStillThere{}.Name(), check.BackupsKept{}.Name(), check.NothingChanged{}.Name(), check.BackupSurvives{}.Name()}

// excuse is a reason why the drill's environment may have prevented a recovery from working.
type excuse struct {
	subject     string   // what could not be tested
	reason      string   // a clause that follows "because"
	unexplained []string // the kinds of damage that it cannot explain: see damageOf
	// isLimitation is true if the drill only knows that it differs from the user's setup, and has not seen the difference cause the failure.
	isLimitation bool
}

// excuses are ordered by how directly the drill has observed them. Each takes the verdict without an excuse, and returns nil
// unless it applies. A different version of etcd is not among them, because excuseVersion needs the cause.
var excuses = []func(*harness.Evidence, harness.Verdict) *excuse{missingDependency, overload, slowRecording, fullEngineDisk, limitation}

// findExcuse returns the first excuse that applies to a drill with this verdict, or nil.
func findExcuse(ev *harness.Evidence, verdict harness.Verdict) *excuse {
	for _, find := range excuses {
		if e := find(ev, verdict); e != nil {
			return e
		}
	}
	return nil
}

// WasHindered reports whether the drill's environment may have kept a recovery from doing all of its work. A running drill asks
// this before it has a verdict.
func WasHindered(ev *harness.Evidence) bool {
	e := findExcuse(withLacks(ev), harness.Violated)
	return e != nil && (!e.isLimitation || !ev.Procedure.Completed)
}

// hasPassed reports whether a recovery has completed and passed its checks.
func hasPassed(ev *harness.Evidence, verdict harness.Verdict) bool {
	return ev.Procedure.Completed && verdict == harness.Held
}

// apply makes the violations inconclusive that the excuse can explain. It also makes procedure-completed inconclusive, so that
// the drill cannot pass even if the recovery was allowed to stop or to refuse. A nil excuse changes nothing.
func (e *excuse) apply(findings []harness.Finding) []harness.Finding {
	if e == nil {
		return findings
	}

	completed := check.ProcedureCompleted{}
	var premises []harness.Finding
	excused := []harness.Finding{{
		Check: completed.Name(), Kind: harness.Promise, Claim: completed.Claim(),
		Detail: e.subject + " could not be tested, because " + e.reason,
	}}
	for _, f := range findings {
		if f.Verdict == harness.Violated && f.Kind != harness.Premise && !slices.Contains(e.unexplained, damageOf(f)) {
			f.Verdict = harness.Inconclusive
			f.Outcome = ""
			f.Offending = nil
			f.Detail = "not evaluated, because " + e.subject + " could not be tested: " + f.Detail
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
