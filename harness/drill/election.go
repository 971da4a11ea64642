package drill

import (
	"context"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// awaitElection waits until the unaffected members serve requests, if they are a majority and have a long election timeout.
// They may have lost their leader in the disaster, and a runbook is not expected to work during the election.
func (d *drill) awaitElection(ctx context.Context) {
	slack := d.site.Pace().ElectionSlack()
	others := slices.DeleteFunc(d.site.Hosts.Present(), func(h harness.Host) bool { return d.wasStruck(h.Name()) })
	if slack == 0 || len(others) <= len(d.plan.hosts)/2 {
		return
	}

	ctx, cancel := context.WithTimeout(ctx, detectTimeout+slack)
	defer cancel()
	// If they never serve, that is part of the disaster.
	_ = wait.Until(ctx, 2*wait.Often, "the other members serve requests", func(ctx context.Context) (bool, string) {
		return d.eachServes(ctx, others), ""
	})
	d.recorder.Mark(harness.ElectionAwaited)
}

// eachServes reports whether the members on all these hosts serve. It does not retry.
func (d *drill) eachServes(ctx context.Context, hosts []harness.Host) bool {
	return !slices.ContainsFunc(d.site.Hosts.Client().Look(ctx, hosts), func(v harness.MemberView) bool { return !v.Serves })
}
