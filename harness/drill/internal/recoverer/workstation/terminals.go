package workstation

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/page"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
)

// terminals runs the steps of a Markdown runbook like a person with several terminals. Steps overlap only when starting one
// member blocks until the next member starts.
type terminals struct {
	crew  crew.Crew
	steps []begunStep
	until int         // the index of the last step that may overlap earlier steps
	ended atomic.Bool // a step has stopped the runbook
}

type begunStep struct {
	hosts []string
	done  chan struct{}
}

// begin calls run in the background, and returns a channel that is closed when it finishes. run returns false to stop the
// runbook.
func (t *terminals) begin(hosts []string, run func() bool) <-chan struct{} {
	done := make(chan struct{})
	t.steps = append(t.steps, begunStep{hosts, done})
	t.crew.Go(func() {
		defer close(done)
		if !run() {
			t.ended.Store(true)
		}
	})
	return done
}

// awaitBefore waits for the steps that must finish before the step at index. It returns false if the runbook has stopped.
func (t *terminals) awaitBefore(index int, hosts []string) bool {
	for _, step := range t.steps {
		if index > t.until || slices.ContainsFunc(hosts, func(host string) bool { return slices.Contains(step.hosts, host) }) {
			<-step.done
		}
	}
	return !t.ended.Load()
}

// quorumTimeout is how long a person watches a start of etcd before they turn to the next host.
const quorumTimeout = 10 * time.Second

// awaitStep waits for a step to finish. It returns true early if the step hangs while starting etcd, and the runbook starts a
// stopped member next.
func (r *runner) awaitStep(ctx context.Context, step page.Step, nextHost string, shells []*shell, done <-chan struct{}) (hangs bool) {
	for since := time.Now(); ; {
		select {
		case <-done:
			return false
		case <-time.After(time.Second):
		}
		switch last := shells[0].trace.lastCommand(); {
		case step.NextStart == 0 || !slices.ContainsFunc(shellscan.Calls(last.text), shellscan.Call.StartsEtcd):
			since = time.Now()
		case time.Since(since) > quorumTimeout && r.runsEtcd(ctx, shells[0].host) && !r.runsEtcd(ctx, nextHost):
			r.procedure.Recorder.Say(harness.DrillEvent, shells[0].host,
				"%s is still waiting for etcd, so the runbook continues in the next terminal", placeOf(last.place))
			return true
		}
	}
}

func (r *runner) runsEtcd(ctx context.Context, host string) bool {
	h, err := r.workstation.machine(ctx, host)
	if err != nil {
		return false
	}
	state, err := h.Etcd(ctx)
	return err == nil && state.PID != 0
}
