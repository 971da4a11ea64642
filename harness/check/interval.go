package check

import (
	"cmp"
	"math"
	"slices"
)

// interval is a range of revisions, both ends included.
type interval struct{ from, to int64 }

// revisionSet is a set of revisions: disjoint intervals in order.
type revisionSet []interval

// intersect returns the intersection.
func (a revisionSet) intersect(b revisionSet) revisionSet {
	var out revisionSet
	for i, j := 0, 0; i < len(a) && j < len(b); {
		both := interval{max(a[i].from, b[j].from), min(a[i].to, b[j].to)}
		if both.from <= both.to {
			out = append(out, both)
		}
		if a[i].to < b[j].to {
			i++
		} else {
			j++
		}
	}
	return out
}

func (a revisionSet) has(revision int64) bool {
	return len(a.intersect(revisionSet{{revision, revision}})) > 0
}

// union returns the union.
func (a revisionSet) union(b revisionSet) revisionSet {
	all := slices.Concat(a, b)
	slices.SortFunc(all, func(x, y interval) int { return cmp.Compare(x.from, y.from) })
	var out revisionSet
	for _, i := range all {
		out = out.add(i.from, i.to)
	}
	return out
}

// without returns the revisions that are not in b.
func (a revisionSet) without(b revisionSet) revisionSet {
	for _, i := range b {
		outside := revisionSet{}.add(0, i.from-1)
		if i.to < math.MaxInt64 {
			outside = outside.add(i.to+1, math.MaxInt64)
		}
		a = a.intersect(outside)
	}
	return a
}

// add appends an interval, which must not begin before the last one does.
func (a revisionSet) add(from, to int64) revisionSet {
	if from > to {
		return a
	}
	if n := len(a); n > 0 && from-1 <= a[n-1].to {
		a[n-1].to = max(a[n-1].to, to)
		return a
	}
	return append(a, interval{from, to})
}
