package sweep

import (
	"fmt"
	"slices"

	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// task is one planned run of a sweep.
type task struct {
	policy.Point
	number int // the repetition of this configuration, from 1
	seed   int64
}

func (t task) String() string {
	return fmt.Sprintf("%s, repetition %d, seed %d", t.Title(), t.number, t.seed)
}

// tasks returns all runs of a sweep in order. Every configuration runs once before any is repeated, so that an interrupted
// sweep has results for as many as possible. Each run has its own seed, which stays the same when the sweep is resumed.
func tasks(r policy.Result) []task {
	var all []task
	points := r.Points()
	for number := 1; number <= r.Sweep.Runs; number++ {
		for _, p := range points {
			all = append(all, task{Point: p, number: number, seed: r.Sweep.Seed + int64(len(all))})
		}
	}
	return all
}

// missing returns the tasks that have no result yet, including those whose run ended in an internal error.
func missing(all []task, runs []policy.Run) []task {
	return slices.DeleteFunc(slices.Clone(all), func(t task) bool {
		return slices.ContainsFunc(runs, func(r policy.Run) bool { return r.Point == t.Point && r.Number == t.number && r.Broke == "" })
	})
}
