package batch

import (
	"context"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// ComplicateEach reruns each job that passed, once per complication. It returns the outcomes and the number of planned drills.
// possible returns an error if a job cannot run.
func (r Runner) ComplicateEach(ctx context.Context, jobs []Job, outcomes []render.Outcome, possible func(Job) error) ([]render.Outcome, int) {
	var each []Job
	for i, o := range outcomes {
		if r.shouldRerun(o, "is not tested with complications") {
			each = append(each, Complicated(jobs[i], possible, r.Console.Say)...)
		}
	}
	return r.Run(ctx, each...), len(each)
}

// Complicated returns a batch with a copy of j for each supported complication. It prints why the other complications are
// skipped.
func Complicated(j Job, possible func(Job) error, say func(string, ...any)) (each []Job) {
	notTried := map[harness.Complication]string{}
	for _, c := range harness.Complications() {
		j.Options.Complication = c
		if err := possible(j); err != nil {
			notTried[c] = words.FirstLine(drill.WhyUnsuited(err))
			say("%s is not tested: %s", c, notTried[c])
			continue
		}
		each = append(each, j)
	}
	for _, j := range numbered(each, 1, Shard{}) {
		j.Options.Batch.NotTried = notTried
	}
	return each
}
