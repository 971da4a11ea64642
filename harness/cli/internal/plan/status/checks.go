package status

import (
	"cmp"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/results"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// lastDiff returns the last comparison of the plan's cluster with its nodes, or the zero value.
func (s *Status) lastDiff() (last results.Diff) {
	for _, diff := range s.stored.Diffs {
		isOfPlan := s.plan.Cluster.matches(diff.Subject, diff.Cluster) || s.plan.isCurrentCluster(diff.Checksum)
		if isOfPlan && diff.Time.After(last.Time) {
			last = diff
		}
	}
	return last
}

func (s *Status) clusterDiffRow() Row {
	return s.withAttempts(s.rowOfDiff(s.lastDiff()), s.plan.Cluster.Subject)
}

func (s *Status) rowOfDiff(last results.Diff) Row {
	row := Row{Name: results.ClusterDiffRow, Time: last.Time}
	switch last.Verdict {
	case "":
		row.State = NeverRun
		if !s.plan.IsImported {
			row.Detail = "the cluster was not imported"
		}
	case results.DiffUnchanged:
		row.State = Passed
		row.Detail = describeMatch(last)
		row.isForeign = s.plan.Salts.IsForeign(last.Checksum)
		if !row.isForeign && !s.plan.isCurrentCluster(last.Checksum) {
			row.Changes = []string{ClusterKey}
		}
		row.applyChanges()
	case results.DiffChanged:
		row.State = Failed
		row.Detail = firstOf(last.Differences)
	default:
		row.State = Inconclusive
		row.Detail = firstOf(last.Unread)
	}
	row = s.withExpiry(row)
	row.Ignored = !s.plan.IsImported && slices.Contains([]State{NeverRun, Changed, Expired}, row.State)
	return row
}

func describeMatch(diff results.Diff) string {
	text := "no difference"
	if n := len(diff.Edits); n > 0 {
		text += " except " + words.Count(n, "edit") + " of yours"
	}
	if len(diff.Regenerate) > 0 {
		text += "; it asked for `firedrill runbook update` of " + words.And(diff.Regenerate)
	}
	if len(diff.Notes) > 0 {
		text += "; " + describeNotes(diff.Notes)
	}
	return text
}

const maxDiffNotes = 3

// describeNotes lists the first notes of a cluster diff, beginning with the states of backup jobs.
func describeNotes(notes []results.DiffFinding) string {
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

func firstOf(findings []results.DiffFinding) string {
	if len(findings) == 0 {
		return ""
	}
	return words.Few([]string{words.FirstLine(findings[0].String())}, 1, len(findings))
}

// lastGameDay returns the last game day on the plan's cluster, or else the last on any cluster.
func (s *Status) lastGameDay() *results.Run {
	isGameDay := func(run *results.Run) bool { return run.Drill != nil && run.Drill.GameDay != nil }
	return cmp.Or(s.last(s.plan.hasGameDay), s.last(isGameDay))
}

// gameDayRow evaluates a game day with the plan's RTO. It is shown, but does not decide.
func (s *Status) gameDayRow(run *results.Run) Row {
	row := rowOf("game day", run)
	row.Ignored = true
	if run == nil {
		return row
	}
	if s.plan.hasGameDay(run) && row.hasFindings() {
		limits, isPlanned := s.plan.limitsOf(run.Drill)
		if !isPlanned {
			limits.RTO = s.plan.RTO
		}
		row.judge(row.withUnevaluatedChange(withRTO(run.Drill.Findings, run.Drill, limits.RTO)), run.Drill.Strict)
	}
	if row.State == Passed {
		row.describePass()
	}

	subject := row.run.Drill.Scenario
	if !s.plan.hasGameDay(run) {
		subject += " on another cluster"
	}
	row.Detail = strings.TrimSuffix(subject+", "+row.Detail, ", ")
	return row
}
