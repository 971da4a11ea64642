package schedule

import (
	"cmp"
	"math/bits"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
)

// tries is how often a candidate must fail to reproduce the violation before it is abandoned. One run is not enough, because
// timing varies.
const tries = 3

// Shrinker looks for a smaller schedule with the same violation. It tries the smallest candidates first, and each once before
// repeating any. A miss, which is a run without the violation, also counts against the candidates that omit even more.
type Shrinker struct {
	original  harness.Schedule // as returned by Generate
	resizable bool
	best      Candidate
	misses    []parts // the omitted parts of each candidate that missed or is still running
}

// Candidate is a schedule that lacks parts of the original.
type Candidate struct {
	Schedule harness.Schedule
	lacks    parts
}

// parts is a bit set of the removable parts of a schedule. Each event has three bits: the event itself, the pause before it,
// and its overlap with the previous event. extraMembers and clusterAge follow.
type parts uint64

const (
	itself parts = 1 << iota
	itsPause
	itsOverlap
	partsPerEvent = iota

	wholeEvent         = itself | itsPause | itsOverlap
	extraMembers parts = 1 << (partsPerEvent * Length) // those beyond UsualMembers
	clusterAge         = extraMembers << 1
)

func (p parts) ofEvent(i int) parts   { return p << (partsPerEvent * i) }
func (p parts) has(others parts) bool { return p&others == others }

// NewShrinker begins with a generated schedule that was violated. If it is resizable, candidates may have fewer members.
func NewShrinker(s harness.Schedule, resizable bool) *Shrinker {
	shrinker := &Shrinker{original: s, resizable: resizable}
	shrinker.best = shrinker.without(0)
	return shrinker
}

// Next returns a candidate to try; ok is false if none is left. The candidate counts as a miss until Reproduced is called, so
// several can be tried at once.
func (s *Shrinker) Next() (c Candidate, ok bool) {
	open := slices.DeleteFunc(s.candidates(), func(c Candidate) bool { return s.missesOf(c) >= tries })
	if len(open) == 0 {
		return Candidate{}, false
	}
	c = slices.MinFunc(open, func(a, b Candidate) int { return cmp.Or(s.missesOf(a)-s.missesOf(b), compareSizes(a, b)) })
	s.misses = append(s.misses, c.lacks)
	return c, true
}

// Reproduced records that a candidate has shown the violation, and reports whether it is the best now.
func (s *Shrinker) Reproduced(c Candidate) (isBest bool) {
	s.misses = slices.DeleteFunc(s.misses, c.lacks.has) // those misses were due to timing, since c omits at least as much
	isBest = compareSizes(c, s.best) < 0
	if isBest {
		s.best = c
	}
	return isBest
}

func compareSizes(a, b Candidate) int {
	return cmp.Or(len(a.Schedule.Events)-len(b.Schedule.Events), bits.OnesCount64(uint64(b.lacks))-bits.OnesCount64(uint64(a.lacks)))
}

func (s *Shrinker) missesOf(c Candidate) (misses int) {
	for _, missed := range s.misses {
		if c.lacks.has(missed) {
			misses++
		}
	}
	return misses
}

// candidates returns the schedules that are one step smaller than the best.
func (s *Shrinker) candidates() (all []Candidate) {
	for _, step := range s.steps() {
		if c := s.without(s.best.lacks | step); c.lacks != s.best.lacks && len(c.Schedule.Events) > 0 {
			all = append(all, c)
		}
	}
	return all
}

// steps returns the sets of parts to leave out: each half, each kind, each event, each overlap, all pauses, the extra members,
// and the age of the cluster.
func (s *Shrinker) steps() (steps []parts) {
	var halves [2]parts
	var pauses parts
	kept := 0
	for i, e := range s.original.Events {
		if s.best.lacks.has(itself.ofEvent(i)) {
			continue
		}
		halves[2*kept/len(s.best.Schedule.Events)] |= wholeEvent.ofEvent(i)
		kept++
		if !e.Meanwhile || s.best.lacks.has(itsOverlap.ofEvent(i)) {
			pauses |= itsPause.ofEvent(i)
		}
		steps = append(steps, s.ofKind(e.Kind), wholeEvent.ofEvent(i), itsOverlap.ofEvent(i))
	}
	steps = append(steps, halves[1], halves[0], pauses)
	if s.resizable && s.original.Members > UsualMembers {
		steps = append(steps, extraMembers)
	}
	if s.original.Aged {
		steps = append(steps, clusterAge)
	}
	return steps
}

func (s *Shrinker) ofKind(kind string) (events parts) {
	for i, e := range s.original.Events {
		if e.Kind == kind {
			events |= wholeEvent.ofEvent(i)
		}
	}
	return events
}

// without returns the original without some parts, and without the events that the model then refuses.
func (s *Shrinker) without(lacks parts) Candidate {
	rest := harness.Schedule{Seed: s.original.Seed, Members: s.original.Members}
	rest.Aged = s.original.Aged && !lacks.has(clusterAge)
	if lacks.has(extraMembers) {
		rest.Members = UsualMembers
	}
	m := NewModel(rest.Members)
	for i, e := range s.original.Events {
		if !e.Meanwhile || lacks.has(itsOverlap.ofEvent(i)) || lacks.has(itself.ofEvent(i-1)) {
			e.Meanwhile = false
			lacks |= itsOverlap.ofEvent(i)
		}
		if e.After == 0 || lacks.has(itsPause.ofEvent(i)) {
			e.After = 0
			lacks |= itsPause.ofEvent(i)
		}
		if at := slices.Index(harness.HostNames(1, s.original.Members), e.Host); at >= rest.Members {
			e.Host = m.hosts[at%rest.Members]
		}
		if lacks.has(itself.ofEvent(i)) || m.Check(e) != nil {
			lacks |= wholeEvent.ofEvent(i)
			continue
		}
		rest.Events = append(rest.Events, e)
		m = m.After(e)
	}
	return Candidate{Schedule: rest, lacks: lacks}
}
