package batch

import (
	"context"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/words"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// ComplicateEach runs a drill for each complication of the recoveries that held without one. It returns the outcomes, and
// how many drills it meant to run. possible returns why a job cannot run.
func (r Runner) ComplicateEach(ctx context.Context, jobs []Job, outcomes []render.Outcome, possible func(Job) error) ([]render.Outcome, int) {
	var each []Job
	for i, o := range outcomes {
		if r.troubles(o, "is not tested with complications") {
			each = append(each, Complicated(jobs[i], possible, r.Console.Say)...)
		}
	}
	return r.Run(ctx, each...), len(each)
}

// Complicated returns a job for each complication that a job can have, as a batch. It tells why it leaves the others out.
func Complicated(j Job, possible func(Job) error, say func(string, ...any)) (each []Job) {
	notTried := map[harness.Complication]string{}
	for _, c := range harness.Complications() {
		j.Options.Complication = c
		if err := possible(j); err != nil {
			notTried[c] = words.FirstLine(drill.WhyUnsuited(err))
			say("%s is skipped: %s", c, notTried[c])
			continue
		}
		each = append(each, j)
	}
	for _, j := range numbered(each, 1, Shard{}) {
		j.Options.Batch.NotTried = notTried
	}
	return each
}
