package status

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/salts"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/results"
)

// requirement is a planned drill, the rehearsal or the restore time, with the runs that may prove it.
type requirement struct {
	runs []*results.Run // the newest first
	// assess compares a run with today's inputs, and evaluates it with today's limits. For a drill that is only a summary, it
	// compares only the checksums.
	assess func(*results.Run) Row

	decision Row // set by decide
}

// candidate returns the run that will probably decide, or nil.
func (q *requirement) candidate() *results.Run {
	if i := slices.IndexFunc(q.runs, func(run *results.Run) bool { return q.assess(run).isCurrent }); i >= 0 {
		return q.runs[i]
	}
	return cmp.Or(q.runs...)
}

// decide applies the rule of every row: the newest result for today's inputs decides, and the worst of its repetitions. Without
// such a result, the row shows the newest one.
func (s *Status) decide(ctx context.Context, q *requirement) error {
	var current []*results.Run
	q.decision = Row{State: NeverRun}
	for _, run := range q.runs {
		if (len(current) > 0 && !isOtherRepetition(run, current)) || !q.assess(run).isCurrent {
			continue
		}
		if err := s.stored.Judge.Evaluate(ctx, run); err != nil {
			return err
		}
		row := s.withExpiry(q.assess(run))
		if !row.isCurrent {
			continue
		}
		if len(current) == 0 || slices.Index(states, row.State) > slices.Index(states, q.decision.State) {
			q.decision = row
		}
		current = append(current, run)
	}
	q.decision.repetitions = current
	if len(current) > 0 || len(q.runs) == 0 {
		return nil
	}

	err := s.stored.Judge.Evaluate(ctx, q.runs[0])
	q.decision = s.withExpiry(q.assess(q.runs[0]))
	return err
}

// isOtherRepetition reports whether a drill is of the same command as later ones, and none of them replaces it.
func isOtherRepetition(run *results.Run, later []*results.Run) bool {
	if run.Drill == nil {
		return false
	}
	b := run.Drill.Batch
	last := later[0].Drill.Batch
	isSamePlan := salts.Portable(b.Plan) == salts.Portable(last.Plan)
	isOtherShard := b.Shards == last.Shards && b.Shard != last.Shard && isSamePlan && b.Repeat == last.Repeat
	isReplaced := slices.ContainsFunc(later, func(other *results.Run) bool { return other.Drill.Batch.Drill == b.Drill })
	return len(later) < last.Repeat && !isReplaced && (b.ID == last.ID || isOtherShard)
}

// maxClockSkew is how far the clock of the machine that ran a drill may be ahead.
const maxClockSkew = time.Hour

// withExpiry applies the plan's maximum age to a pass. A failure does not expire.
func (s *Status) withExpiry(row Row) Row {
	limit := s.plan.MaxResultAge
	if row.run != nil && row.run.Rehearsal != nil {
		limit = cmp.Or(s.plan.MaxRehearsalAge, limit)
	}
	switch age := s.Time.Sub(row.Time); {
	case row.State != Passed:
	case age > limit:
		row.State = Expired
		row.Detail = "results count for " + exactly(limit)
	case age < -maxClockSkew: // it would hide every newer failure
		row.State = Inconclusive
		row.Detail = "its date is in the future; check the clocks"
		row.isCurrent = false
	}
	return row
}

// settlement says why a run that did not pass, or whose result is missing, no longer counts. It returns "" while the run is open.
// The record's findings and the missing results of the status both follow from it.
func (s *Status) settlement(run *results.Run) (reason string, isOfPlan bool) {
	if q := s.requirementOf[run]; q != nil {
		return q.settlement(run), true
	}
	if s.plan != nil && s.plan.hasDropped(run.Drill) {
		return "closed, because the plan no longer has this drill", true
	}
	if s.plan != nil && s.plan.hasGameDay(run) && s.gameDayRow(run).State == Passed {
		return meetsPlan(run), true
	}

	for _, later := range slices.Backward(s.stored.Runs) {
		if later == run {
			break
		}
		if later.Absence == "" && later.Settles(run.Document) {
			return repeated(later), false
		}
	}
	return "", false
}

func meetsPlan(run *results.Run) string {
	if run.Verdict() == harness.Inconclusive {
		return "closed, because its measurements meet today's plan"
	}
	return "closed, because the plan was relaxed, or had easier limits than this run"
}

func (q *requirement) settlement(run *results.Run) string {
	row := q.assess(run)
	if row.meetsLimits && run.Absence == "" {
		return meetsPlan(run)
	}
	if run == q.decision.run || slices.Contains(q.decision.repetitions, run) { // repetitions do not settle each other
		return ""
	}

	for _, later := range slices.Backward(q.runs[:slices.Index(q.runs, run)]) {
		if later.Absence != "" {
			continue
		}
		switch next := q.assess(later); {
		case row.isCurrent && !next.isCurrent: // only today's inputs settle a result for today's inputs
		case run.Absence != "" && run.Verdict() != harness.Violated:
			return "replaced by a newer result"
		case !next.meetsLimits:
		case later.Settles(run.Document):
			return repeated(later)
		default:
			return "closed, because a later run passed with relaxed limits or changed inputs, " + day(later.Started())
		}
	}
	if q.decision.isCurrent && q.decision.meetsLimits && !row.isCurrent {
		return "closed, because it had other inputs than today's plan, which passed, " + day(q.decision.Time)
	}
	return ""
}

func repeated(later *results.Run) string { return "passed when repeated, " + day(later.Started()) }

func day(t time.Time) string { return t.UTC().Format(time.DateOnly) }
