package drill

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/observe"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

const (
	// servingEvery is how often the drill checks during a recovery whether all members are back.
	servingEvery = 250 * time.Millisecond
	// stillServingEvery replaces it while they serve, because each poll opens a connection to every member.
	stillServingEvery = time.Second
	// maxServingGap is how long members may fail to answer, as on a busy machine, and still count as serving.
	maxServingGap = 5 * time.Second
)

// allServing is a period in which every member served.
type allServing struct {
	members []string      // their hosts
	since   time.Duration // when it was first seen
	asked   time.Duration // the start of the last poll that confirmed it
}

// watchAllServing polls the members during the recovery, until the returned function is called. This finds the time at which
// the last member is back, which may be long before a runbook or a team finishes.
func (d *drill) watchAllServing(ctx context.Context) (end func()) {
	return crew.InBackground(ctx, func(ctx context.Context) {
		wait.Repeat(ctx, servingEvery, func(ctx context.Context) {
			known := d.allServing
			if d.recorder.Now()-known.asked >= stillServingEvery || d.lastStart(known.members) > known.asked {
				d.pollAllServing(ctx)
			}
		})
	})
}

// pollAllServing polls once, updates d.allServing, and reports whether every member serves requests. A restart of any member begins a
// new period, because its earlier flags might have destroyed the cluster at the next start.
func (d *drill) pollAllServing(ctx context.Context) bool {
	asked := d.recorder.Now()
	running := d.site.Hosts.Running(ctx)
	members := observe.Whole(ctx, slices.DeleteFunc(d.site.Hosts.Targets(), func(t observe.Target) bool { return !slices.Contains(running, t.Host) }))
	if ctx.Err() != nil || len(members) == 0 {
		return false
	}

	if !slices.Equal(members, d.allServing.members) || asked-d.allServing.asked > maxServingGap || d.lastStart(members) > d.allServing.asked {
		d.allServing = allServing{members: members, since: d.recorder.Now()}
	}
	d.allServing.asked = asked
	return true
}

// lastStart returns when etcd was last started on one of these hosts.
func (d *drill) lastStart(hosts []string) (at time.Duration) {
	for _, s := range d.recorder.Evidence().Starts {
		if slices.Contains(hosts, s.Host) {
			at = max(at, s.At)
		}
	}
	return at
}

// awaitRedundancy waits until all members are healthy and in sync, and records when that state began. It gives up if the
// cluster stops making progress.
func (d *drill) awaitRedundancy(ctx context.Context, watch *standstillWatch) error {
	ctx, cancel := context.WithTimeout(ctx, d.site.Limit(redundancyTimeout))
	defer cancel()

	var targets []observe.Target
	end := d.watchAllServing(ctx) // hashes may take long
	err := wait.UntilOr(ctx, servingEvery, "every voter is healthy, caught up and has the same hash", func(ctx context.Context) (bool, string, error) {
		living := d.living(ctx)
		targets = d.site.Hosts.Client().Targets(living...)
		ok, seen := d.redundant(ctx, living)
		if standstill := watch.err(); !ok && standstill != nil {
			return false, seen, fmt.Errorf("stopped waiting for all members to be healthy and in sync: %w; last seen: %s", standstill, seen)
		}
		return ok, seen, nil
	})
	end()
	if err != nil {
		return err
	}

	since := d.recorder.Now()
	if d.pollAllServing(ctx) && slices.EqualFunc(d.allServing.members, targets, func(host string, t observe.Target) bool { return host == t.Host }) {
		since = d.allServing.since
	}
	if d.defersHashes() {
		d.unconfirmedRedundancy = since
	} else {
		d.markRedundant(since)
	}
	return nil
}

// defersHashes reports whether the members' hashes are compared only after the clients have stopped, because computing them
// would add to the measured outage.
func (d *drill) defersHashes() bool { return d.recorder.HasLargeDatabase() && !d.scenario.AtBirth }

// confirmRedundancy completes awaitRedundancy with the hashes in the evidence.
func (d *drill) confirmRedundancy() {
	ev := d.recorder.Evidence()
	if d.unconfirmedRedundancy == 0 {
		return
	}
	if len(ev.Hosts) == 1 || (check.ReplicasAgree{}).Judge(&ev).Verdict == harness.Held {
		d.markRedundant(d.unconfirmedRedundancy)
	}
}

func (d *drill) markRedundant(since time.Duration) {
	d.recorder.MarkAt(harness.Redundant, since)
	d.recorder.SayRoutine(harness.DrillEvent, "", "redundancy restored at %.1f s: every voter is healthy, caught up, and has the same hash", since.Seconds())
}

// redundant reports whether the members on these hosts are all healthy and in sync. If not, it also returns the reason.
func (d *drill) redundant(ctx context.Context, hosts []harness.Host) (ok bool, lacks string) {
	for _, h := range hosts {
		if down := d.site.Hosts.Client().Down(ctx, h); down != "" {
			return false, h.Name() + ": " + down
		}
	}
	targets := d.site.Hosts.Client().Targets(hosts...)
	if d.defersHashes() {
		return len(observe.Whole(ctx, targets)) == len(hosts), "not every host has a serving voter of the same cluster"
	}
	return observe.Redundant(ctx, targets, len(hosts))
}
