package schedule

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
)

// cause is a planted bug.
type cause struct {
	name   string
	events int // that it needs
	shows  func(harness.Schedule) bool
}

var causes = []cause{
	{"a pause", 1, inOrder("pause-etcd")},
	{"a compaction and a later restart", 2, inOrder(Compact, Restart)},
	{"a promotion and a later kill", 3, inOrder(PromoteLearner, "kill-etcd")},
	{"a fault in a transfer of leadership", 2, func(s harness.Schedule) bool {
		for i, e := range s.Events {
			if e.Meanwhile && s.Events[i-1].Kind == MoveLeader {
				return true
			}
		}
		return false
	}},
}

func inOrder(kinds ...string) func(harness.Schedule) bool {
	return func(s harness.Schedule) bool {
		rest := kinds
		for _, e := range s.Events {
			if len(rest) > 0 && e.Kind == rest[0] {
				rest = rest[1:]
			}
		}
		return len(rest) == 0
	}
}

// violated returns the first schedules with a cause.
func (c cause) violated(n int) (all []harness.Schedule) {
	for seed := int64(0); len(all) < n; seed++ {
		if s := Generate(seed, Limits{}); c.shows(s) {
			all = append(all, s)
		}
	}
	return all
}

func shrink(t *testing.T, s harness.Schedule, shows func(harness.Schedule) bool) (best harness.Schedule, drills int) {
	t.Helper()
	shrinker := NewShrinker(s, true)
	for c, ok := shrinker.Next(); ok; c, ok = shrinker.Next() {
		expectSound(t, c.Schedule)
		if drills++; shows(c.Schedule) {
			shrinker.Reproduced(c)
		}
	}
	return shrinker.best.Schedule, drills
}

func TestSchedulesShrinkToAPlantedCause(t *testing.T) {
	const maxDrills = 30
	pauses := func(e harness.ScheduleEvent) bool { return e.After > 0 && !e.Meanwhile }
	for _, c := range causes {
		for _, s := range c.violated(20) {
			best, drills := shrink(t, s, c.shows)
			if !c.shows(best) || len(best.Events) != c.events || best.Members > UsualMembers || slices.ContainsFunc(best.Events, pauses) || drills > maxDrills {
				t.Errorf("%s: %d drills shrank\n%s\nto\n%s\nwant %d events without pauses, in at most %d drills", c.name, drills, s, best, c.events, maxDrills)
			}
		}
	}
}

func TestAShrunkScheduleIsAgedOnlyIfItsCauseNeedsThat(t *testing.T) {
	onAnyCluster := inOrder("pause-etcd")
	onAgedCluster := func(s harness.Schedule) bool { return s.Aged && onAnyCluster(s) }
	for _, s := range (cause{shows: onAgedCluster}).violated(5) {
		if best, _ := shrink(t, s, onAnyCluster); best.Aged {
			t.Errorf("got\n%s\nwant a schedule on a new cluster", best)
		}
		if best, _ := shrink(t, s, onAgedCluster); !best.Aged || len(best.Events) != 1 {
			t.Errorf("got\n%s\nwant one event on an aged cluster", best)
		}
	}
}

// A step is given up by bad luck once in 27 times, and a schedule takes about six steps.
func TestACauseThatShowsTwoTimesInThreeShrinksToo(t *testing.T) {
	const schedules, atLeast = 40, 28
	rnd := rand.New(rand.NewPCG(1, 1))
	c := causes[1]
	minimal := 0
	for _, s := range c.violated(schedules) {
		best, _ := shrink(t, s, func(s harness.Schedule) bool { return c.shows(s) && rnd.IntN(3) > 0 })
		if !c.shows(best) {
			t.Errorf("the cause is gone from\n%s", best)
		}
		if len(best.Events) == c.events {
			minimal++
		}
	}
	if minimal < atLeast {
		t.Errorf("%d of %d schedules shrank to their cause, want at least %d", minimal, schedules, atLeast)
	}
}
