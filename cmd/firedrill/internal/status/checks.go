package status

import (
	"cmp"
	"strings"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/clusterdiff"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/results"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

// lastDiff returns the last comparison of the plan's cluster with its nodes, or the zero value.
func (s *Status) lastDiff() (last clusterdiff.Result) {
	for _, diff := range s.stored.Diffs {
		if isSamePath(s.plan.Cluster, diff.Cluster) && diff.Time.After(last.Time) {
			last = diff
		}
	}
	return last
}

func (s *Status) clusterDiffRow() Row {
	last := s.lastDiff()
	row := Row{Name: "cluster diff", Time: last.Time}
	switch last.Verdict {
	case "":
		row.State = NeverRun
	case clusterdiff.Unchanged:
		row.State = Passed
		row.Detail = describeMatch(last)
		if last.Checksum != s.plan.ClusterChecksum {
			row.State = Changed
			row.Changes = []string{ClusterKey}
			row.Detail = ClusterKey
		}
	case clusterdiff.Changed:
		row.State = Failed
		row.Detail = firstOf(last.Differences)
	default:
		row.State = Inconclusive
		row.Detail = firstOf(last.Unread)
	}
	return row
}

func describeMatch(diff clusterdiff.Result) string {
	text := "no difference"
	if n := len(diff.Edits); n > 0 {
		text += " except " + words.Count(n, "edit") + " of yours"
	}
	if len(diff.Regenerate) > 0 {
		text += "; it asked to regenerate " + words.And(diff.Regenerate)
	}
	if len(diff.Notes) > 0 {
		text += "; " + describeNotes(diff.Notes)
	}
	return text
}

const maxDiffNotes = 3

// describeNotes lists the first notes of a cluster diff, beginning with the states of backup jobs.
func describeNotes(notes []clusterdiff.Finding) string {
	var jobs, others []string
	for _, f := range notes {
		if line := words.FirstLine(f.String()); strings.HasPrefix(f.Text, "the backup job ") {
			jobs = append(jobs, line)
		} else {
			others = append(others, line)
		}
	}
	return words.Few(append(jobs, others...), maxDiffNotes, len(notes))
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
	return cmp.Or(s.lastOrFailed(isOfPlan), s.last(isGameDay))
}

func (s *Status) gameDayRow(run *results.Run) Row {
	row := rowOf("game day", run)
	if row.run == nil {
		return row
	}
	if row.State == Passed {
		row.describePass()
	}

	row.Ignored = row.State == Inconclusive // as after an abandoned game day
	subject := row.run.Drill.Scenario
	if !s.plan.hasClusterOf(row.run.Drill) {
		row.Ignored = true
		subject += " on another cluster"
	}
	row.Detail = strings.TrimSuffix(subject+", "+row.Detail, ", ")
	return row
}
