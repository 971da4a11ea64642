package reports

import (
	"cmp"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports/statistics"
)

// Tally summarizes several drills of one scenario on one runtime. Verdicts and hazards cover all drills. Measurements cover
// only drills whose preconditions were met and whose timing is reliable.
type Tally struct {
	Drills int
	Held   int // drills that passed, ignoring hazards even with --strict
	Unfit  int // the machine was too busy, or the outage could not be measured: no measurements
	Unmet  int // timing is reliable, but a precondition was not met
	Timed  int // the rest: drills with measurements

	Outage     Median // ms; a drill without a gap counts as 0
	Gaps       Median
	Redundancy Median // ms; of the drills where it was seen
	Loss       LossMedian
	Kubernetes KubernetesTally

	hazards map[string]HazardTally
}

// Median is the median of a measurement. For an even count it is the lower middle value, as in statistics.Median.
type Median struct {
	Value   int64
	Most    int64 // the greatest, which a median of 0 must not hide
	Of      int   // the sample size
	AtLeast bool  // Value is only a lower bound
}

// LossMedian is the median data loss, ordered by the number of writes and then by the period that they span.
type LossMedian struct {
	Loss
	Most    int64 // writes that were lost at most
	Of      int
	Unknown int // drills whose loss could not be determined
}

// KubernetesTally summarizes the impact on Kubernetes, over the drills with a complete record. Pods and objects are counted
// even if the machine was overloaded.
type KubernetesTally struct {
	Drills    int
	Outage    Median // ms without a successful write through the API server
	Informers Median // ms from etcd's recovery until all informer caches matched etcd
	Watched   int    // drills that saw whether healthy pods were deleted
	Disturbed int    // drills in which healthy pods were deleted
	Pods      Median // deleted pods per Disturbed drill
	Wrong     Median // objects that differ from their acknowledged state
}

// HazardTally is how often a hazard was met.
type HazardTally struct {
	Present, Absent int
	Unjudged        int // it could not be seen, or a precondition was not met
	// Outcomes counts in which way it was present or absent, if the check distinguishes that.
	// Reports from older versions do not.
	Outcomes map[string]int
}

// Hazard is the tally of the hazard that this check measures; zero if no drill
// looked for it.
func (t Tally) Hazard(check string) HazardTally { return t.hazards[check] }

// Count counts drills of one scenario on one runtime, in any order.
func Count(drills []Report) Tally {
	t := Tally{Drills: len(drills), hazards: map[string]HazardTally{}}
	var outages, gaps, redundancies []bound
	var losses []Loss
	var kubernetes kubernetesFigures
	for _, r := range drills {
		unmet := slices.ContainsFunc(r.Findings, unmetPremise)
		t.hazardsOf(r, unmet)
		verdict := r.Verdict
		if r.Strict {
			verdict = harness.Judge(r.Findings, false)
		}
		if verdict == harness.Held {
			t.Held++
		}
		if r.Kubernetes != nil && r.Kubernetes.Incomplete == "" && !unmet {
			kubernetes.add(r.Kubernetes, len(r.Unfit) == 0)
		}
		switch {
		case len(r.Unfit) > 0:
			t.Unfit++
			continue
		case unmet:
			t.Unmet++
			continue
		}
		t.Timed++
		outages = append(outages, bound{r.Phases.Outage, r.OutageOpen})
		gaps = append(gaps, bound{int64(len(r.Gaps)), r.OutageOpen})
		if r.Phases.Redundancy > 0 {
			redundancies = append(redundancies, bound{value: r.Phases.Redundancy})
		}
		if r.Loss != nil {
			losses = append(losses, *r.Loss)
		} else {
			t.Loss.Unknown++
		}
	}
	t.Outage = median(outages)
	t.Gaps = median(gaps)
	t.Redundancy = median(redundancies)
	t.Kubernetes = kubernetes.tally()
	t.Loss.Of = len(losses)
	if t.Loss.Of > 0 {
		slices.SortFunc(losses, func(a, b Loss) int {
			return cmp.Or(cmp.Compare(a.LostWrites, b.LostWrites), cmp.Compare(a.LostSpan, b.LostSpan), cmp.Compare(a.AckedWrites, b.AckedWrites))
		})
		t.Loss.Loss = statistics.Middle(losses)
		t.Loss.Most = losses[len(losses)-1].LostWrites
	}
	return t
}

func unmetPremise(f harness.Finding) bool {
	return f.Kind == harness.Premise && f.Verdict != harness.Held
}

// kubernetesFigures collects the Kubernetes measurements of several drills.
type kubernetesFigures struct {
	drills, watched                 int
	outages, informers, pods, wrong []bound
}

func (f *kubernetesFigures) add(k *Kubernetes, fit bool) {
	f.drills++
	if fit {
		f.outages = append(f.outages, bound{k.APIOutage, k.APIOutageOpen})
		if after, atLeast := k.InformersEqual(); after > 0 || !atLeast {
			f.informers = append(f.informers, bound{after, atLeast})
		}
	}
	if k.PodsSeen() {
		f.watched++
	}
	if n := len(k.DisturbedPods); n > 0 {
		f.pods = append(f.pods, bound{value: int64(n)})
	}
	if k.Changed > 0 {
		f.wrong = append(f.wrong, bound{value: int64(len(k.Wrong))})
	}
}

func (f *kubernetesFigures) tally() KubernetesTally {
	return KubernetesTally{
		Drills: f.drills, Outage: median(f.outages), Informers: median(f.informers),
		Watched: f.watched, Disturbed: len(f.pods), Pods: median(f.pods), Wrong: median(f.wrong),
	}
}

func (t *Tally) hazardsOf(r Report, unmet bool) {
	for _, f := range r.Findings {
		if !f.Kind.IsRisk() {
			continue
		}
		h := t.hazards[f.Check]
		switch {
		case unmet || f.Verdict == harness.Inconclusive:
			h.Unjudged++
		case f.Verdict == harness.Violated:
			h.Present++
			h.count(f.Outcome)
		default:
			h.Absent++
			h.count(f.Outcome)
		}
		t.hazards[f.Check] = h
	}
}

func (h *HazardTally) count(outcome string) {
	if outcome == "" {
		return
	}
	if h.Outcomes == nil {
		h.Outcomes = map[string]int{}
	}
	h.Outcomes[outcome]++
}

// bound is a measured value, or a lower bound if atLeast is set.
type bound struct {
	value   int64
	atLeast bool
}

// median returns the median of values that may be lower bounds. The result is exact if all lower bounds are above it, and is
// otherwise a lower bound itself.
func median(figures []bound) Median {
	if len(figures) == 0 {
		return Median{}
	}
	slices.SortFunc(figures, func(a, b bound) int { return cmp.Compare(a.value, b.value) })
	m := Median{Value: statistics.Middle(figures).value, Most: figures[len(figures)-1].value, Of: len(figures)}
	m.AtLeast = slices.ContainsFunc(figures, func(f bound) bool { return f.atLeast && f.value <= m.Value })
	return m
}
