package status

import (
	"cmp"
	"strings"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/clusterdiff"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/results"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

func (s *Status) clusterDiffRow() Row {
	var last clusterdiff.Result
	for _, diff := range s.stored.Diffs {
		if isSamePath(s.plan.Cluster, diff.Cluster) && diff.Time.After(last.Time) {
			last = diff
		}
	}

	row := Row{Name: "cluster diff", Time: last.Time}
	switch last.Verdict {
	case "":
		row.State = NeverRun
	case clusterdiff.Unchanged:
		row.State = Passed
		row.Detail = "the copy matched the nodes"
	case clusterdiff.Changed:
		row.State = Failed
		row.Detail = firstOf(last.Differences)
	default:
		row.State = Inconclusive
		row.Detail = firstOf(last.Unread)
	}
	return row
}

func firstOf(findings []clusterdiff.Finding) string {
	if len(findings) == 0 {
		return ""
	}
	return words.Few([]string{words.FirstLine(findings[0].String())}, 1, len(findings))
}

// lastGameDay returns the last game day on the plan's cluster, or else the last on any cluster.
func (s *Status) lastGameDay() *results.Run {
	isGameDay := func(run *results.Run) bool { return run.Drill != nil && run.Drill.GameDay != nil }
	isOfPlan := func(run *results.Run) bool { return isGameDay(run) && s.plan.hasClusterOf(run.Drill) }
	return cmp.Or(s.last(isOfPlan), s.last(isGameDay))
}

func (s *Status) gameDayRow() Row {
	row := rowOf("game day", s.lastGameDay())
	if row.run == nil {
		return row
	}
	if row.State == Passed {
		row.describePass()
	}

	subject := row.run.Drill.Scenario
	if !s.plan.hasClusterOf(row.run.Drill) {
		subject += " on another cluster"
	}
	row.Detail = strings.TrimSuffix(subject+", "+row.Detail, ", ")
	return row
}
