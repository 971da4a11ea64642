package limits

import (
	"cmp"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

const (
	outageCheck     = "outage-within-limit"
	completionCheck = "procedure-completed"
)

// isRaised reports whether an upper limit was raised or removed. Zero means no limit.
func isRaised[T ~int64](before, after T) bool { return before > 0 && (after == 0 || after > before) }

// RelaxesDrill reports whether a later drill had an easier limit for a check that did not pass.
func RelaxesDrill(earlier, later reports.Report, failed harness.Finding) bool {
	if failed.Check == outageCheck && isRaised(earlier.RTO, later.RTO) {
		return true
	}
	// Any check can fail if the deadline cuts the procedure short.
	unfinished := earlier.Procedure.Outcome == "failed" || failed.Check == completionCheck
	deadline := earlier.Procedure.Within
	return unfinished && isRaised(deadline, later.Procedure.Within) && !endedWithin(later, deadline)
}

// endedWithin reports whether a drill's procedure was seen to take at most this long.
func endedWithin(r reports.Report, ms int64) bool {
	start := harness.ProcedureBegan
	if r.GameDay != nil {
		start = harness.Struck
	}
	began, hasBegun := r.Moments[string(start)]
	ended, hasEnded := r.Moments[string(harness.ProcedureEnded)]
	return hasBegun && hasEnded && ended-began <= ms
}

// RelaxesSweep reports whether a later sweep had an easier limit for a target that did not pass.
func RelaxesSweep(earlier, later policy.Result, failed harness.Finding) bool {
	switch failed.Check {
	case policy.TargetRTO:
		return isRaised(earlier.Policy.Targets.RTO, later.Policy.Targets.RTO)
	case policy.TargetRPO:
		return isRaised(earlier.Policy.Targets.RPO, later.Policy.Targets.RPO)
	}

	return mayAllowLonger(earlier, later) && slices.ContainsFunc(earlier.Runs, func(run policy.Run) bool {
		return slices.Contains(run.Failed, completionCheck) && !metDeadlineOf(run, later)
	})
}

// mayAllowLonger reports whether a later sweep's settings can give a procedure more time. See policy.Plan.Limit.
func mayAllowLonger(earlier, later policy.Result) bool {
	if earlier.Sweep.Within > 0 {
		return isRaised(earlier.Sweep.Within, later.Sweep.Within)
	}
	return later.Sweep.Within > 0 || later.Policy.Targets.RTO > earlier.Policy.Targets.RTO
}

// metDeadlineOf reports whether a later sweep repeated a run, and was always seen to end within that run's deadline.
func metDeadlineOf(earlier policy.Run, later policy.Result) bool {
	repeats := lists.Filter(later.Runs, func(run policy.Run) bool {
		if later.OwnData != nil { // each snapshot has another size
			return run.Procedure == earlier.Procedure && run.Members == earlier.Members
		}
		return run.Point == earlier.Point
	})
	mayBeLate := func(run policy.Run) bool { return run.ProcedureTook == 0 || run.ProcedureTook > earlier.Within }
	return len(repeats) > 0 && !slices.ContainsFunc(repeats, mayBeLate)
}

// RelaxesRehearsal reports whether a later rehearsal had an easier limit, or another expectation, for a check that did not pass.
func RelaxesRehearsal(earlier, later reports.Rehearsal, failed harness.Finding) bool {
	if failed.Verdict == harness.Inconclusive && earlier.Phases.Recovered == 0 {
		return false // the restore failed, so this limit was not missed
	}

	if failed.Check == "young-enough" && later.RepeatsOldBackup(earlier) {
		return true
	}
	return rehearsalLimits(later).Relaxes(rehearsalLimits(earlier), failed.Check)
}

func rehearsalLimits(r reports.Rehearsal) reports.RehearsalLimits {
	return *cmp.Or(r.Limits, &reports.RehearsalLimits{})
}
