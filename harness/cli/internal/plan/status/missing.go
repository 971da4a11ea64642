package status

import (
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/batch"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/results"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// gap is a drill that a command ran, but that neither the results nor the history have. Only its scenario is known.
type gap struct {
	drill render.Outcome
	first *reports.Report // the first known drill of that command
}

func findGaps(runs []*results.Run) (gaps []gap) {
	var drills []*reports.Report
	for _, run := range runs {
		if run.Drill != nil {
			drills = append(drills, run.Drill)
		}
	}
	for _, attempt := range batch.Attempts(drills) {
		for _, outcome := range attempt.Missing() {
			if !attempt.StoppedBefore(outcome.Report.Batch) {
				gaps = append(gaps, gap{outcome, attempt.Drills[0]})
			}
		}
	}
	return gaps
}

// mayDecide reports whether a gap can be the newest run of a planned drill.
func (s *Status) mayDecide(g gap, disaster string, row Row) bool {
	if g.drill.Scenario != disaster || !s.plan.owns(g.first) {
		return false
	}
	runs := row.repetitions
	if len(runs) == 0 {
		return !row.Time.After(g.first.Started)
	}
	return len(runs) < runs[0].Drill.Batch.Repeat || runs[len(runs)-1].Started().Before(g.first.Started)
}

// gapRow returns the row of a drill that is one of these gaps. Only those of the last command count.
func gapRow(gaps ...gap) Row {
	last := gaps[len(gaps)-1]
	row := Row{Name: last.drill.Scenario, State: Missing, Time: last.first.Started, Detail: "no result from its command"}
	if last.first.Batch.Shards == 0 {
		return row
	}

	var shards []string
	for _, g := range gaps {
		if shard := strconv.Itoa(g.drill.Report.Batch.Shard); g.first == last.first && !slices.Contains(shards, shard) {
			shards = append(shards, shard)
		}
	}
	row.Detail = fmt.Sprintf("no result from shard %s of %d", strings.Join(shards, " or "), last.first.Batch.Shards)
	return row
}

// missingRuns returns the runs without a result that no other result has superseded. The oldest is first.
func (s *Status) missingRuns(gaps []gap) (rows []Row) {
	for _, run := range s.stored.Runs {
		if run.Absence == "" {
			continue
		}
		switch settled, _ := s.settlement(run); {
		case settled != "":
		case run.Rehearsal != nil:
			rows = append(rows, rowOf("rehearsal", run))
		case run.Drill.GameDay != nil:
			rows = append(rows, rowOf("game day", run))
		default:
			rows = append(rows, rowOf(titleOf(run.Drill), run))
		}
	}
	for _, g := range gaps {
		isOpen := func(row Row) bool { return row.State == Missing && s.mayDecide(g, row.Disaster, row) }
		if s.plan == nil || !s.plan.owns(g.first) || slices.ContainsFunc(s.Drills, isOpen) {
			rows = append(rows, gapRow(g))
		}
	}
	rows = append(rows, s.MissingRuns...) // the attempts
	slices.SortStableFunc(rows, func(a, b Row) int { return a.Time.Compare(b.Time) })
	return rows
}

// addSkippedDrills accounts for the directories without a readable result that may hold the last run of a planned drill.
func (s *Status) addSkippedDrills() {
	for _, dir := range s.stored.Unfinished {
		if slices.ContainsFunc(s.Drills, func(row Row) bool { return row.State != Missing && row.mayBeReplacedBy(dir) }) {
			s.Unfinished = append(s.Unfinished, dir)
		}
	}
	for i := range s.Drills {
		if row := &s.Drills[i]; row.State == Passed && slices.ContainsFunc(s.Unreadable, row.mayBeReplacedBy) {
			row.State = Inconclusive
			row.Detail = "a newer run is unreadable"
			row.RecoveryTime = 0
		}
	}
}

// mayBeReplacedBy reports whether a directory has the name of a later drill of the row's disaster.
func (r Row) mayBeReplacedBy(dir string) bool {
	stamp, _, isOfDisaster := strings.Cut(filepath.Base(dir), "-"+r.Disaster+"-")
	started, err := time.ParseInLocation(batch.StampLayout, stamp, time.Local)
	return isOfDisaster && err == nil && started.After(r.Time)
}
