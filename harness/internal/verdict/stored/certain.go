package stored

import (
	"cmp"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/reports"
)

// CertainCause evaluates the evidence before the post-recovery tests. If the drill has already failed, and no result of those
// tests could change the cause, it returns that cause. Otherwise it returns nil. For a recovery that failed without a
// diagnosis, only Cause.Check is set.
func CertainCause(ev harness.Evidence) *reports.Cause {
	// A background job may still act, and only a restart shows a --force-new-cluster that was left behind.
	if len(ev.Procedure.Left) > 0 || ev.WasForced() {
		return nil
	}

	Upgrade(&ev) // the calls are recorded only at the end
	report, err := Judge(&ev)
	if err != nil || report.Verdict != harness.Violated {
		return nil
	}

	var failed *reports.Cause
	if report.StoppedAt != nil && slices.ContainsFunc(report.Findings, failedProcedure) {
		failed = &reports.Cause{Check: check.ProcedureCompleted{}.Name()}
	}
	cause := cmp.Or(report.Cause, failed)
	if cause == nil {
		return nil
	}
	if ev.Procedure.Completed && slices.Contains(triedAnyway, cause.Check) {
		return nil
	}

	// Assume that every post-recovery test fails, and see whether the cause changes.
	for i, f := range report.Findings {
		if needsTrial(f.Check) {
			report.Findings[i].Verdict = harness.Violated
		}
	}
	if worst := cmp.Or(reports.Diagnose(&ev, report), failed); worst == nil || worst.ID != cause.ID {
		return nil
	}
	return cause
}

func failedProcedure(f harness.Finding) bool {
	return f.Check == check.ProcedureCompleted{}.Name() && f.Verdict == harness.Violated
}

// triedAnyway lists the checks after whose failure the post-recovery tests still run, if the recovery completed.
var triedAnyway = []string{
	check.EveryMemberServes{}.Name(), // a test shows the consequences of the missing member
	check.AsSafeAsBefore{}.Name(),    // more settings take effect at a restart
	// With these, the cluster itself is healthy, so a failed test would be the more important cause.
	check.OutageWithinLimit{}.Name(), check.RevisionsUnique{}.Name(), check.WatcherInformed{}.Name(), check.CachesFresh{}.Name(),
	check.ApplicationsWork{}.Name(), check.ApplicationsUnchanged{}.Name(), check.RecordsKept{}.Name(),
}

func needsTrial(name string) bool {
	return slices.ContainsFunc(check.All(), func(c harness.Check) bool { return c.Name() == name && len(c.Needs()) > 0 })
}
