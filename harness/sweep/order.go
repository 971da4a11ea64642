package sweep

import (
	"fmt"
	"slices"

	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// task is one run that is to be made.
type task struct {
	policy.Point
	number int // within its point, from 1
	seed   int64
}

func (t task) String() string {
	return fmt.Sprintf("%s, repetition %d, seed %d", t.Title(), t.number, t.seed)
}

// tasks are all runs of a sweep in order: every point once, then every one again,
// so that a sweep which is cut short has something of each. Every run has a seed
// of its own, the same however often the sweep is resumed.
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

// missing are the tasks that no run has answered yet. What the harness broke is run
// again.
func missing(all []task, runs []policy.Run) []task {
	return slices.DeleteFunc(slices.Clone(all), func(t task) bool {
		return slices.ContainsFunc(runs, func(r policy.Run) bool { return r.Point == t.Point && r.Number == t.number && r.Broke == "" })
	})
}
