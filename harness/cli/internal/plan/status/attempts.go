package status

import (
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/results"
)

// withAttempts withdraws a pass if a newer run has no result. The repetitions of one command may run in parallel, so while one
// of them is absent, the attempt may also be older.
func (s *Status) withAttempts(row Row, subject string) Row {
	lacksRepetition := len(row.repetitions) > 0 && row.run.Drill != nil && len(row.repetitions) < row.run.Drill.Batch.Repeat
	goal := results.Goal{Row: row.Name, Subject: subject}
	for _, attempt := range s.stored.Attempts {
		isOfRow := attempt.IsFor(goal) || attempt.IsFor(results.GoalOfDisaster(row.Disaster, subject))
		if isOfRow && (attempt.Started.After(row.Time) || lacksRepetition) {
			row = s.withoutResult(row, attempt)
		}
	}
	return row
}

// withoutResult returns the row of an attempt in place of a pass. A failure stays a failure.
func (s *Status) withoutResult(row Row, attempt results.Attempt) Row {
	if row.State != Passed || attempt.Started.Sub(s.Time) > maxClockSkew { // no result could replace one from the future
		return row
	}
	row.State = Missing
	row.Time = attempt.Started
	row.Detail = "the run " + string(results.Unfinished) + ", or still runs"
	row.Evidence = attempt.File
	row.RecoveryTime = 0
	s.MissingRuns = append(s.MissingRuns, Row{Name: row.Name, State: row.State, Time: row.Time, Detail: row.Detail, Evidence: row.Evidence})
	return row
}

// withUnfinishedSweeps treats a sweep that --resume can continue as an attempt.
func (s *Status) withUnfinishedSweeps(row Row) Row {
	for _, run := range s.stored.Runs {
		r := run.Sweep
		if r != nil && !r.Finished && r.PlanInputs != nil && r.PlanInputs.Subject == s.plan.Cluster.Subject && r.Started.After(row.Time) {
			row = s.withoutResult(row, results.Attempt{File: run.File, Started: r.Started})
		}
	}
	return row
}
