package status

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/results"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/words"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/policy"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// drillKey tells the drills of one plan apart. It leaves out the inputs that may have changed since a run.
type drillKey struct {
	disaster     string
	victims      string
	complication harness.Complication
	replacement  harness.Replacement
	isSecond     bool
}

func keyOf(r *reports.Report) drillKey {
	key := drillKey{disaster: r.Scenario, isSecond: r.Occurrence == harness.SecondTime}
	if r.Victims != nil && r.Victims.Choices > 1 {
		key.victims = strings.Join(r.Victims.Hosts, ",")
	}
	if r.Complication != nil {
		key.complication = r.Complication.Name
	}
	if r.Inputs != nil {
		key.replacement = r.Inputs.Replacement
	}
	return key
}

func titleOf(r *reports.Report) string {
	return render.Outcome{Scenario: r.Scenario, Report: *r}.Title()
}

// latestDrills returns the last run of each planned drill, followed by its other repetitions if the command had --repeat.
func (s *Status) latestDrills() map[drillKey][]*results.Run {
	latest := map[drillKey][]*results.Run{}
	for _, planned := range s.plan.Drills {
		latest[keyOf(&planned)] = nil
	}

	for _, run := range slices.Backward(s.stored.Runs) {
		if !s.plan.owns(run.Drill) {
			continue
		}
		key := keyOf(run.Drill)
		if later, isPlanned := latest[key]; isPlanned && (later == nil || isOtherRepetition(run.Drill.Batch, later)) {
			latest[key] = append(later, run)
		}
	}
	return latest
}

// isOtherRepetition reports whether a run is of the same command as later ones, and none of them replaces it.
func isOtherRepetition(b *harness.Batch, later []*results.Run) bool {
	last := later[0].Drill.Batch
	isOtherShard := b.Shards == last.Shards && b.Shard != last.Shard && b.Plan == last.Plan && b.Repeat == last.Repeat
	isReplaced := slices.ContainsFunc(later, func(run *results.Run) bool { return run.Drill.Batch.Drill == b.Drill })
	return len(later) < last.Repeat && !isReplaced && (b.ID == last.ID || isOtherShard)
}

// drillRow returns the row of a planned drill. The worst of its repetitions decides.
func (s *Status) drillRow(planned reports.Report, runs []*results.Run, gaps []gap) Row {
	row := Row{State: NeverRun}
	for i, run := range runs {
		other := comparedRow(planned, run)
		if i == 0 || slices.Index(states, other.State) > slices.Index(states, row.State) {
			row = other
		}
	}

	possible := slices.DeleteFunc(slices.Clone(gaps), func(g gap) bool {
		return g.drill.Scenario != planned.Scenario || !g.mayBeOf(runs) || !s.plan.owns(g.first)
	})
	if len(possible) > 0 && row.State != Failed && row.State != Missing {
		row = gapRow(possible...)
	}

	row.Name = titleOf(&planned)
	row.Disaster = planned.Scenario
	row.Runbook = planned.Inputs.Runbook
	row.RunbookSHA256 = planned.Batch.RunbookSHA256
	return row
}

// comparedRow returns the row of a run, after comparing its inputs with today's. A failure stays a failure after a change.
func comparedRow(planned reports.Report, run *results.Run) Row {
	row := rowOf("", run)
	stored := run.Drill.Batch
	isComparable := stored != nil && stored.RunbookSHA256 != ""
	if isComparable {
		row.Changes = changes(stored, planned.Batch)
	}

	switch {
	case row.State != Passed:
	case !isComparable:
		row.State = Changed
		row.Detail = "unknown, because the run has no checksums"
	case len(row.Changes) > 0:
		row.State = Changed
		row.Detail = strings.Join(row.Changes, ", ")
	default:
		row.describePass()
	}
	return row
}

// describePass sets the recovery time and the detail of a drill or a game day that passed.
func (r *Row) describePass() {
	report := r.run.Drill
	switch ms, ok := report.RecoveryTime(); {
	case report.Procedure.Outcome == "failed" || report.Procedure.Outcome == "refused":
		r.Detail = "stopped safely"
	case !ok:
		r.Detail = "time not measured"
	case ms == 0:
		r.Detail = "no outage"
	default:
		r.RecoveryTime = ms
		r.Detail = measured(ms)
		if len(report.Unfit) > 0 {
			r.Detail += " (unreliable)"
		}
	}
}

// measured formats a recovery time as a drill's result does.
func measured(ms int64) string {
	d := duration(ms)
	if d < time.Second {
		return exactly(d)
	}
	if d < 100*time.Second {
		return words.Seconds(d)
	}
	d = d.Round(time.Second)
	return fmt.Sprintf("%d min %02d s", d/time.Minute, d%time.Minute/time.Second)
}

func duration(ms int64) time.Duration { return time.Duration(ms) * time.Millisecond }

func exactly(d time.Duration) string { return policy.Duration(d).Words() }
