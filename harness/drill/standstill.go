package drill

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/standstill"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/delay"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// standstillEvery is how often the members are polled after a recovery.
const standstillEvery = 500 * time.Millisecond

// standstillWatch ends the waits after a recovery if the cluster makes no progress.
type standstillWatch struct {
	// service is canceled when availability can no longer improve.
	service context.Context
	// end stops the watch, and notes the members that are stuck.
	end func()

	mu  sync.Mutex
	why error // nil: the members may still change
}

// err returns why redundancy can no longer be restored, or nil if it can.
func (w *standstillWatch) err() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.why
}

// watchStandstill starts polling the members for progress. It first calls idle, which waits for the recovery's background jobs
// and reports whether all have ended. If they have not, no standstill is reported, because such a job may start a member at any
// time.
func (d *drill) watchStandstill(ctx context.Context, idle func(context.Context) bool) *standstillWatch {
	service, giveUp := context.WithCancelCause(ctx)
	looking, stop := context.WithCancel(ctx)
	w := &standstillWatch{service: service}
	seen := standstill.Cluster{Pace: d.site.Pace(), Slack: d.recorder.Slack(settleDeadline)}

	var watching crew.Crew
	watching.Go(func() {
		jobsEnded := idle(ctx)
		wait.Repeat(looking, standstillEvery, func(looking context.Context) {
			members := d.lookAtMembers(looking)
			if looking.Err() != nil {
				return
			}

			seen.Add(d.recorder.Now(), members)
			if !jobsEnded || d.machine.LateSince(seen.Since()) > delay.StallLimit {
				seen.Restart()
			}

			var why error
			if seen.Reached() {
				why = errors.New(seen.String())
			}
			w.mu.Lock()
			w.why = why
			w.mu.Unlock()

			if d.traffic != nil && seen.ServiceIsFinal(d.traffic.ServedSince(seen.Since()), 2*d.timeForWrites(steadyAcks)) {
				giveUp(why)
			}
		})
	})

	w.end = func() {
		stop()
		watching.Wait()
		giveUp(nil)
		d.stuck = seen.Stuck()
	}
	return w
}

// jobsEnded waits for the jobs that the recovery left running, and reports whether all have ended.
func (d *drill) jobsEnded(ctx context.Context) bool {
	d.recoverer.Settle(ctx)
	return !slices.ContainsFunc(d.recorder.Evidence().Procedure.Left, func(l harness.LeftRunning) bool { return l.Ended == 0 })
}

// noJobs reports whether the recovery left no job running. It does not wait.
func (d *drill) noJobs(context.Context) bool { return len(d.recorder.Evidence().Procedure.Left) == 0 }

// allStuck reports whether every member was seen not to serve.
func (d *drill) allStuck(ctx context.Context) bool { return len(d.stuck) == len(d.living(ctx)) }

// lookAtMembers queries the members of the recovered cluster and their hosts once. It uses a short timeout, because a member
// without a leader never responds to a read.
func (d *drill) lookAtMembers(ctx context.Context) []standstill.Member {
	hosts := d.living(ctx)
	members := make([]standstill.Member, len(hosts))
	asking, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	for i, view := range d.site.Hosts.Client().Look(asking, hosts) {
		m := standstill.Member{View: view}
		m.Process, m.Err = hosts[i].Etcd(ctx)
		if log, err := d.recorder.Log(view.Host); err == nil {
			m.Elections = log.Elections()
		}
		members[i] = m
	}
	return members
}
