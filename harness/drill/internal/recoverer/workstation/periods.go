package workstation

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// union sorts periods, and joins those that touch or overlap.
func union(periods []harness.Period) (joined []harness.Period) {
	byStart := func(a, b harness.Period) int { return cmp.Compare(a.From, b.From) }
	for _, p := range slices.SortedFunc(slices.Values(periods), byStart) {
		if last := len(joined) - 1; last >= 0 && p.From <= joined[last].To {
			joined[last].To = max(joined[last].To, p.To)
		} else if p.To > p.From {
			joined = append(joined, p)
		}
	}
	return joined
}

// subtract returns the parts of periods that are outside all holes.
func subtract(periods, holes []harness.Period) (rest []harness.Period) {
	holes = union(holes)
	for _, p := range periods {
		first := sort.Search(len(holes), func(i int) bool { return holes[i].To > p.From })
		for _, hole := range holes[first:] {
			if hole.From >= p.To {
				break
			}
			rest = append(rest, harness.Period{From: p.From, To: hole.From})
			p.From = hole.To
		}
		rest = append(rest, p)
	}
	return union(rest) // drops the empty parts
}

func lengthOf(periods []harness.Period) (total time.Duration) {
	for _, p := range periods {
		total += p.To - p.From
	}
	return total
}

// maxPeriods limits the evidence of a line in a long loop.
const maxPeriods = 100

// coarsen joins neighbours until at most maxPeriods remain. The total length stays the same.
func coarsen(periods []harness.Period) (fewer []harness.Period) {
	for group := range slices.Chunk(periods, len(periods)/maxPeriods+1) {
		fewer = append(fewer, harness.Period{From: group[0].From, To: group[0].From + lengthOf(group)})
	}
	return fewer
}
