package userjob

import (
	"context"
	"errors"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
)

// judgeUnfinished returns a doubtful failure if the job saves its backup, but does not come as far as its pruning. Unless the last
// good run exited with status 0 and pruned each location, it repeats that run's scene with tracing.
func (j *Job) judgeUnfinished(ctx context.Context, h *history) (*harness.JobFailure, error) {
	a := h.run
	at := slices.IndexFunc(a.results, func(r result) bool { return r.code != 0 && !a.wasSavedElsewhere(r.host) })
	if at < 0 && (h.pruned || j.cluster.HasStarterJob()) { // the starter job reports each failure in its status
		return nil, nil
	}
	if at < 0 {
		at = max(0, slices.IndexFunc(a.results, func(r result) bool { return !a.wasSavedElsewhere(r.host) }))
	}
	r := a.results[at]
	host, ok := j.hostNamed(ctx, r.host)
	if !ok {
		return nil, nil
	}

	s := h.amongOldBackups()
	if err := h.arrange(ctx, s); err != nil {
		return nil, err
	}
	run, trace, err := j.trace(ctx, host, r, true)
	if err := errors.Join(err, j.catalog.scan(ctx)); err != nil {
		return nil, err
	}
	h.follow(s)
	if !run.StoppedEarly(r.code, h.pruned) {
		return nil, nil
	}

	j.record.TraceAfter = trace
	f := &harness.JobFailure{
		Host: r.host, ExitCode: r.code, Output: r.message,
		Problem: j.exemptFromRedaction("saved a backup but stopped early, so its pruning was not tested"),
		Doubt:   j.exemptFromRedaction("the job may run to its end on your nodes"),
	}
	r.line.locate(f)
	return f, nil
}

// wasSavedElsewhere reports whether the attempt's backups are all on other hosts of the job, as if only the leader takes one.
func (a attempt) wasSavedElsewhere(host string) bool {
	return !slices.ContainsFunc(a.holders(), func(holder string) bool {
		return holder == host || !slices.ContainsFunc(a.results, func(r result) bool { return r.host == holder })
	})
}
