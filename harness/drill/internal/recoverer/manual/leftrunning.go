package manual

import (
	"context"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// leftTimeout is how long the drill waits for jobs that a recovery left running, so that the damage of a delayed job
// is seen.
const leftTimeout = 30 * time.Second

// NoteLeft records the background jobs that are still running on the hosts. atDesk lists those on the operator's machine.
func (r *Recovery) NoteLeft(ctx context.Context, atDesk []string) {
	var left []harness.LeftRunning
	for _, command := range atDesk {
		left = append(left, harness.LeftRunning{Command: r.redact(command)})
	}
	for _, h := range r.site.Hosts.Present() {
		if state, err := h.Etcd(ctx); err == nil && state.LeftRunning != "" {
			left = append(left, harness.LeftRunning{Host: h.Name(), Command: r.redact(state.LeftRunning)})
		}
	}
	if r.Left != nil {
		left = append(left, r.Left(ctx)...)
	}
	for _, l := range left {
		r.recorder.Say(harness.WarningEvent, l.Host, "left running: %s", l.Command)
	}
	r.recorder.SetLeftRunning(left)
}

// settle waits for the recorded background jobs, and records when each exits.
func (r *Recovery) settle(ctx context.Context) {
	left := slices.Clone(r.recorder.Evidence().Procedure.Left)
	if len(left) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, leftTimeout)
	defer cancel()
	_ = wait.Until(ctx, wait.Often, "the background processes have exited", func(ctx context.Context) (bool, string) {
		running := false
		for i := range left {
			if left[i].Ended == 0 && !r.stillRuns(ctx, left[i]) {
				left[i].Ended = r.recorder.Now()
			}
			running = running || left[i].Ended == 0
		}
		return !running, ""
	})
	r.recorder.SetLeftRunning(left)
}

func (r *Recovery) stillRuns(ctx context.Context, l harness.LeftRunning) bool {
	if r.Left != nil && slices.ContainsFunc(r.Left(ctx), func(job harness.LeftRunning) bool { return job.Host == l.Host }) {
		return true
	}
	if l.Host == "" {
		if r.deskIdle == nil {
			return ctx.Err() != nil
		}
		select {
		case <-r.deskIdle:
			return false
		default:
			return true
		}
	}
	h := r.site.Hosts.Named(l.Host)
	if h == nil {
		return false
	}
	state, err := h.Etcd(ctx)
	return (err == nil && state.LeftRunning != "") || ctx.Err() != nil
}
