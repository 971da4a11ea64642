package policy

import (
	"cmp"
	"slices"

	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
	"github.com/etcd-firedrill/firedrill/reports/statistics"
)

// MinRuns is the number of counted runs that each configuration needs before a target can pass. Fewer runs are not
// representative.
const MinRuns = 3

// Assemble fills in every field of the result that is derived from the plan and the runs. The caller sets the fields that
// describe the environment. If several runs have the same configuration and number, the last is used, because a run is repeated
// after an internal error.
func (r Result) Assemble(runs []Run) Result {
	r.Schema = SchemaVersion
	r.Kind = Kind
	points := r.Points()
	r.Planned = len(points) * r.Sweep.Runs
	r.Runs = latest(points, runs)
	r.Finished = lists.Count(r.Runs, Run.made) == r.Planned
	r.Summaries = []Summary{}
	for _, p := range points {
		if of := ofPoint(r.Runs, p); len(of) > 0 {
			r.Summaries = append(r.Summaries, summarise(p, of))
		}
	}
	r.Applications = r.worstApplications()
	r.fit()
	r.Lines = r.lines()
	r.Targets = r.judge()
	r.Alternatives = r.alternatives()
	return r
}

// latest keeps the last run of each configuration and number of the plan, in the order of
// configurations.
func latest(points []Point, runs []Run) []Run {
	kept := []Run{}
	for _, run := range runs {
		if !slices.Contains(points, run.Point) {
			continue
		}
		same := func(k Run) bool { return k.Point == run.Point && k.Number == run.Number }
		if i := slices.IndexFunc(kept, same); i >= 0 {
			kept[i] = run
		} else {
			kept = append(kept, run)
		}
	}
	slices.SortStableFunc(kept, func(a, b Run) int {
		return cmp.Or(slices.Index(points, a.Point)-slices.Index(points, b.Point), a.Number-b.Number)
	})
	return kept
}

func ofPoint(runs []Run, p Point) []Run {
	return lists.Filter(runs, func(run Run) bool { return run.Point == p })
}

func summarise(p Point, runs []Run) Summary {
	s := Summary{Point: p, Runs: len(runs), Held: lists.Count(runs, Run.held), Phases: map[Phase]Spread{}}
	out := lists.Filter(runs, Run.leftOut)
	s.LeftOut = len(out)
	s.LeftOutMS = recoveriesOf(out).longest
	var recovered, lost, writes, bound []int64
	phases := map[Phase][]int64{}
	for _, run := range runs {
		if run.Loss != nil && run.Loss.Exceeded() {
			s.Exceeded++
		}
		if !run.Counts() {
			continue
		}
		s.Counted++
		for phase, ms := range run.Phases {
			phases[phase] = append(phases[phase], ms)
		}
		if run.Recovered > 0 {
			recovered = append(recovered, run.Recovered)
		} else {
			s.Unrecovered++
			s.UnrecoveredMS = max(s.UnrecoveredMS, run.Unrecovered)
		}
		if run.Loss != nil {
			lost = append(lost, run.Loss.LostMS)
			writes = append(writes, run.Loss.LostWrites)
			bound = append(bound, run.Loss.BoundMS)
		}
	}
	for phase, figures := range phases {
		s.Phases[phase] = SpreadOf(figures)
	}
	s.Recovered = SpreadOf(recovered)
	s.RecoveryTime = recoveryTimes(runs)
	s.LostMS = SpreadOf(lost)
	s.LostWrites = SpreadOf(writes)
	s.BoundMS = SpreadOf(bound)
	s.Applications = summariseApplications(runs)
	return s
}

// SpreadOf summarizes the distribution of a sample. It omits statistics for which the sample is too small.
func SpreadOf(figures []int64) Spread {
	s := Spread{Of: len(figures)}
	if s.Of == 0 {
		return s
	}
	values := lists.Map(figures, func(n int64) float64 { return float64(n) })
	s.P50 = int64(statistics.Median(values))
	s.Worst = slices.Max(figures)
	if p95, ok := statistics.P95(values); ok {
		s.P95 = new(int64(p95))
	}
	if i, ok := statistics.MedianInterval(values, statistics.Level); ok {
		s.Low = new(int64(i.Low))
		s.High = new(int64(i.High))
		s.Confidence = i.Confidence
	}
	return s
}
