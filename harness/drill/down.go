package drill

import (
	"cmp"
	"context"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/verdict/derived"
)

// recordDown records that a host's etcd is not running, or keeps exiting. If etcd logged no reason, it looks for one in the
// journal, which reports a unit whose condition is not met or a Pod that the kubelet cannot start.
func (d *drill) recordDown(ctx context.Context, host string, state harness.EtcdState) {
	ev := d.recorder.Evidence()
	if state.PID != 0 && derived.RunsAgain(&ev, host) { // etcd is running, but as a learner or without a quorum
		return
	}

	down := derived.Down(&ev, host)
	down.State = cmp.Or(state.Unit, down.State)

	triesStart := func(c harness.SupervisorCall) bool {
		return c.Host == host && (c.Kind == harness.CallStart || c.Kind == harness.CallRestart)
	}
	startWasTried := state.Manifest || slices.ContainsFunc(ev.SupervisorCalls, triesStart)
	if down.LastWords == "" || (down.SinceDisaster && startWasTried) {
		if words := d.lastSupervisorMessage(ctx, host, state); words != "" && words != down.LastWords {
			down.LastWords = words
			down.SinceDisaster = false
		}
	}
	d.recorder.AddDown(down)
}

// lastSupervisorMessage returns the last message about a host's etcd by systemd or the kubelet, or "".
func (d *drill) lastSupervisorMessage(ctx context.Context, host string, state harness.EtcdState) string {
	switch {
	case state.Manifest && state.LastExit != nil && state.LastExit.Words != "": // the kubelet keeps restarting it
		return state.LastExit.Words
	case state.Manifest || state.Unit != "":
		return d.site.Provider.Journal(ctx, host, 1)
	}
	return ""
}
