package schedule

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/fault"
)

// Length is the number of events in a generated schedule.
const Length = 10

// sizes are the cluster sizes from which a schedule picks one at random. Repeated entries are more likely.
var sizes = []int{1, 1, 3, 3, 3, 3, 3, 3, 3, 5}

// faultWeights favour the faults that operators meet most. All others weigh 1.
var faultWeights = map[string]int{"kill-etcd": 5, "cut-power": 5, "power-off": 2, "cut-all-power": 2, "pause-etcd": 2, "partition": 2, "lose-host": 2}

const (
	maxFaultKinds = 3 // per schedule

	// Probabilities.
	operationInSubset = 0.4
	sameHost          = 0.5 // an event targets the previous event's host, because events on one member interact most
	faultMeanwhile    = 0.4 // a fault is injected during an operation
	faultLasts        = 0.4 // a fault stays in force while other events happen
	repairNext        = 0.3 // the next event undoes an earlier one
	repairForQuorum   = 0.8 // replaces repairNext while the cluster has no quorum
	startsAged        = 0.5 // some bugs need a Raft snapshot, and others need a log that is replayed from its first entry

	maxAfter = 500 * time.Millisecond
	maxFor   = 3 * time.Second // longer than an election with etcd's default timeout

	// maxDraws ends a schedule whose kinds allow no further event, such as one of upgrades alone.
	maxDraws = 100 * Length
)

// generator makes one schedule.
type generator struct {
	rnd    *rand.Rand
	limits Limits
	model  Model
	kinds  []string // the event kinds that this schedule uses
	faults []string // the entries of kinds that are faults
}

// Generate returns the schedule of a seed. The limits must be valid. Each schedule draws from a random subset of the kinds,
// because a few kinds that recur find more than all of them at once (Groce et al., "Swarm Testing", ISSTA 2012).
func Generate(seed int64, limits Limits) harness.Schedule {
	g := generator{rnd: rand.New(rand.NewPCG(uint64(seed), 0)), limits: limits}
	for len(g.kinds) == 0 {
		g.limits.Members = cmp.Or(limits.Members, pick(g.rnd, sizes))
		g.drawSubset()
	}
	s := harness.Schedule{Seed: seed, Members: g.limits.Members}
	g.model = NewModel(s.Members)
	for draws := 0; len(s.Events) < Length && draws < maxDraws; draws++ {
		if e := g.drawEvent(); g.limits.WhyNot(e.Kind) == "" && g.model.Check(e) == nil {
			s.Events = append(s.Events, e)
			g.model = g.model.After(e)
		}
	}
	s.Aged = g.chance(startsAged) // drawn last, so that the events do not depend on it
	return s
}

func (g *generator) drawSubset() {
	var weighted []string
	for _, kind := range g.limits.drawable() {
		if _, isFault := faultNamed(kind); isFault {
			weighted = append(weighted, slices.Repeat([]string{kind}, cmp.Or(faultWeights[kind], 1))...)
		} else if g.chance(operationInSubset) {
			g.kinds = append(g.kinds, kind)
		}
	}
	for n := 1 + g.rnd.IntN(maxFaultKinds); n > 0 && len(weighted) > 0; n-- {
		g.faults = append(g.faults, pick(g.rnd, weighted))
	}
	g.kinds = append(g.kinds, g.faults...)
}

// drawEvent proposes an event, which the model may refuse.
func (g *generator) drawEvent() harness.ScheduleEvent {
	if op, ok := operationNamed(g.model.previous.Kind); ok && len(g.faults) > 0 && g.chance(faultMeanwhile) {
		e := g.aim(pick(g.rnd, g.faults), false)
		e.Meanwhile = true
		e.After = time.Duration(g.rnd.Int64N(int64(op.takes))).Round(time.Millisecond)
		return e
	}
	urge := repairNext
	if !g.model.HasQuorum() {
		urge = repairForQuorum
	}
	e := g.aim(pick(g.rnd, g.kinds), g.chance(faultLasts))
	if open := g.model.Ending(); len(open) > 0 && g.chance(urge) {
		e = pick(g.rnd, open)
	}
	e.After = g.pause(maxAfter)
	return e
}

// aim creates an event of the given kind and chooses its host. A fault also gets a duration, unless lasts is true.
func (g *generator) aim(kind string, lasts bool) harness.ScheduleEvent {
	e := harness.ScheduleEvent{Kind: kind}
	if takesHost(kind) {
		e.Host = g.model.previous.Host
		if e.Host == "" || !g.chance(sameHost) {
			e.Host = pick(g.rnd, g.model.hosts)
		}
	}
	if k, isFault := faultNamed(kind); isFault && timed(k) && !lasts {
		e.For = max(pauseStep, g.pause(maxFor))
		if links, flaps := k.Fault.(fault.FlapLinks); flaps { // long enough for the links to go down twice
			e.For += 2 * links.Every
		}
	}
	return e
}

// pauseStep is the unit to which durations are rounded, for readability.
const pauseStep = 50 * time.Millisecond

// pause returns a time up to a limit. Short times are more frequent.
func (g *generator) pause(limit time.Duration) time.Duration {
	share := g.rnd.Float64()
	return time.Duration(share * share * float64(limit)).Round(pauseStep)
}

func (g *generator) chance(probability float64) bool { return g.rnd.Float64() < probability }

func pick[T any](rnd *rand.Rand, from []T) T { return from[rnd.IntN(len(from))] }
