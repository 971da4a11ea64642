package status

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/results"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// restoreTimeRow shows the last sweep of the plan's cluster. Without one, it shows the time of a drill that restored a backup.
func (s *Status) restoreTimeRow() Row {
	isOfPlan := func(run *results.Run) bool {
		return run.Sweep != nil && isSamePath(s.plan.Cluster, run.Sweep.Sweep.Runbook.Cluster)
	}
	failed := s.last(func(run *results.Run) bool { return isOfPlan(run) && run.Verdict() == harness.Violated })
	isSettled := func(run *results.Run) bool { return isOfPlan(run) && s.settlesSweep(run, failed) }
	if failed != nil && !slices.ContainsFunc(s.stored.Runs, isSettled) {
		return s.sweepRow(failed)
	}
	return s.sweepRow(s.last(isOfPlan))
}

// settlesSweep reports whether a sweep replaces a failed one. A pass that is not current must have repeated the failure, so that
// an easier sweep does not hide it, and a later edit does not bring it back.
func (s *Status) settlesSweep(run, failed *results.Run) bool {
	if run.Verdict() != harness.Held || run.Started().Before(failed.Started()) {
		return false
	}
	if s.sweepRow(run).State != Changed {
		return true
	}
	avoidsRunbook := s.hasCurrentRunbook(failed.Sweep) && !s.hasCurrentRunbook(run.Sweep)
	return !avoidsRunbook && largestSize(run.Sweep) >= largestSize(failed.Sweep)
}

func (s *Status) hasCurrentRunbook(measurement *policy.Result) bool {
	return slices.ContainsFunc(s.Drills, func(d Row) bool { return d.RunbookSHA256 == measurement.RunbookSHA256 })
}

func largestSize(measurement *policy.Result) policy.Size {
	return slices.Max(append([]policy.Size{0}, measurement.Sweep.Sizes...))
}

func (s *Status) sweepRow(sweep *results.Run) Row {
	row := rowOf("restore time", sweep)
	if row.run == nil {
		return s.withDrillTime(row)
	}

	measurement := row.run.Sweep
	row.Ignored = row.State == Inconclusive // as after a sweep with too few runs
	figure := "no restore was measured"
	for _, run := range measurement.RequestedRuns() {
		if run.Counts() && run.RecoveryTime() > row.RecoveryTime {
			row.RecoveryTime = run.RecoveryTime()
			figure = fmt.Sprintf("%s for %s of %s", measured(row.RecoveryTime), run.Size, dataOf(row.run))
		}
	}

	if row.State == Passed {
		s.compareSweep(&row)
	}
	row.Detail = strings.TrimSuffix(figure+"; "+row.Detail, "; ")
	return row
}

// compareSweep applies today's runbook, limits and size to the row of a sweep that passed.
func (s *Status) compareSweep(row *Row) {
	measurement := row.run.Sweep
	hadRTO := time.Duration(measurement.Policy.Targets.RTO) == s.plan.RTO
	largest := largestSize(measurement)
	switch {
	case !hadRTO && exceeds(duration(row.RecoveryTime), s.plan.RTO):
		row.State = Failed
		row.Detail = "the RTO is " + exactly(s.plan.RTO)
	case exceeds(duration(measurement.PossibleLoss(0)), s.plan.RPO):
		row.State = Failed
		row.Detail = "the possible loss exceeds the RPO of " + exactly(s.plan.RPO)
	case largest+largest/4 < s.plan.Size: // a snapshot is never of exactly the stated size
		row.State = Changed
		row.Changes = []string{"size"}
		row.Detail = "the plan needs " + s.plan.Size.String()
	case !s.hasCurrentRunbook(measurement):
		row.State = Changed
		row.Changes = []string{"runbook"}
		row.Detail = "another runbook"
	}
}

func (s *Status) withDrillTime(row Row) Row {
	for _, d := range s.Drills {
		if d.Disaster == s.plan.Measured && d.RecoveryTime > row.RecoveryTime {
			row.State = d.State
			row.Time = d.Time
			row.Evidence = d.Evidence
			row.RecoveryTime = d.RecoveryTime
			row.Detail = d.Detail + " in a drill with " + dataOf(d.run)
		}
	}
	return row
}

// hasOwnData reports whether a drill or a sweep started from a snapshot of the user's.
func hasOwnData(run *results.Run) bool {
	if run.Sweep != nil {
		return run.Sweep.OwnData != nil
	}
	if inputs := run.Drill.Inputs; inputs != nil {
		return inputs.OwnSnapshot
	}
	return strings.Contains(run.Drill.Rerun, " --preload-from ") // older reports have it only there
}

func dataOf(run *results.Run) string {
	if hasOwnData(run) {
		return "your data"
	}
	return "synthetic data"
}

// recoveryPointRow compares the schedule of the backup job with the RPO. Each drill reads that schedule from the cluster's files.
func (s *Status) recoveryPointRow() Row {
	row := Row{Name: "recovery point", State: NeverRun, Detail: "no backup schedule was observed"}
	for _, d := range s.Drills {
		if d.run == nil || d.run.Drill.BackupSchedule == nil || !s.plan.hasCurrentCluster(d.run.Drill) || d.Time.Before(row.Time) {
			continue
		}
		interval := duration(d.run.Drill.BackupSchedule.RarestInterval)
		row = Row{Name: row.Name, State: Passed, Time: d.Time, Evidence: d.Evidence, run: d.run}
		row.Detail = "up to " + exactly(interval) + " between backups"
		if exceeds(interval, s.plan.RPO) {
			row.Detail += "; the RPO is " + exactly(s.plan.RPO)
			row.State = Inconclusive // the job has several schedules, and the frequent one may not make backups
		}
		if exceeds(duration(d.run.Drill.BackupSchedule.Interval), s.plan.RPO) {
			row.State = Failed
		}
	}
	return row
}
