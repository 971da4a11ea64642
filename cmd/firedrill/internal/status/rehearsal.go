package status

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/results"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/words"
	"github.com/etcd-firedrill/firedrill/reports"
)

// lastRehearsal returns the last rehearsal of the plan's backups, or else the last of any backup.
func (s *Status) lastRehearsal() *results.Run {
	isRehearsal := func(run *results.Run) bool { return run.Rehearsal != nil }
	isOfPlan := func(run *results.Run) bool { return isRehearsal(run) && s.plan.hasBackupsOf(run.Rehearsal) }
	return cmp.Or(s.last(isOfPlan), s.last(isRehearsal))
}

func (p *Plan) hasBackupsOf(r *reports.Rehearsal) bool {
	return p.Backups == "" || isSamePath(p.Backups, r.Source.Location)
}

// rehearsalRow applies today's limits to the last rehearsal, because it may have run with others.
func (s *Status) rehearsalRow() Row {
	row := rowOf("rehearsal", s.lastRehearsal())
	if row.run != nil && !s.plan.hasBackupsOf(row.run.Rehearsal) {
		row.Ignored = true
		row.Detail = "not of the plan's backups, but of " + row.run.Rehearsal.Source.Location
		if row.State == Passed {
			row.State = Changed
		}
	}
	if row.State != Passed {
		return row
	}

	r := row.run.Rehearsal
	row.RecoveryTime = r.Phases.Recovered
	age, _ := r.Age()
	hadAgeLimit := r.Limits != nil && r.Limits.MaxAge > 0 && duration(r.Limits.MaxAge) <= s.plan.MaxAge
	unsettled := s.unsettledRehearsal()
	switch {
	case s.failedForAgeBefore(r):
		row.State = Failed
		row.Detail = "same SHA-256 as a backup that was too old"
	case !hadAgeLimit && exceeds(age, s.plan.MaxAge):
		row.State = Failed
		row.Detail = fmt.Sprintf("the backup was %s old; the limit is %s", words.Roughly(age), exactly(s.plan.MaxAge))
	case exceeds(duration(row.RecoveryTime), s.plan.MaxRestoreTime):
		row.State = Failed
		row.Detail = fmt.Sprintf("it took %s; the limit is %s", measured(row.RecoveryTime), exactly(s.plan.MaxRestoreTime))
	case unsettled != nil:
		row = rowOf(row.Name, unsettled)
		row.Detail += "; the later pass had an easier limit"
	default:
		row.Detail = measured(row.RecoveryTime) + " for " + r.Source.Location
	}
	return row
}

// unsettledRehearsal returns the last rehearsal that missed a limit which the plan still has, and which all later passes relaxed.
func (s *Status) unsettledRehearsal() *results.Run {
	var passes []reports.RehearsalLimits
	for _, run := range slices.Backward(s.stored.Runs) {
		r := run.Rehearsal
		if r == nil || r.Limits == nil || !s.plan.hasBackupsOf(r) {
			continue
		}
		if r.Verdict == harness.Held {
			passes = append(passes, *r.Limits)
			continue
		}
		for _, f := range r.Findings {
			keepsLimit := func(l reports.RehearsalLimits) bool { return !l.Relaxes(*r.Limits, f.Check) }
			if f.Verdict == harness.Violated && keepsLimit(s.plan.RehearsalLimits) && !slices.ContainsFunc(passes, keepsLimit) {
				return run
			}
		}
	}
	return nil
}

// failedForAgeBefore reports whether an earlier rehearsal found the same backup too old, and today's limit does not allow its age.
func (s *Status) failedForAgeBefore(r *reports.Rehearsal) bool {
	return slices.ContainsFunc(s.stored.Runs, func(run *results.Run) bool {
		earlier := run.Rehearsal
		if earlier == nil || !r.RepeatsOldBackup(*earlier) {
			return false
		}
		taken := earlier.Source.Taken
		return taken == nil || r.Started.Sub(*taken) > s.plan.MaxAge
	})
}

// exceeds reports whether a value is above a limit. Zero means no limit.
func exceeds(value, limit time.Duration) bool { return limit > 0 && value > limit }
