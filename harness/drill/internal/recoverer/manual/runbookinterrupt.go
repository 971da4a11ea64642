package manual

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer/command"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/bastion"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
)

// changes numbers the commands that an interruption counts: those that may change something. One that is repeated at once
// counts once, and so does a step that runs on several hosts.
type changes struct {
	mu    sync.Mutex
	count int
	last  string         // the last counted command, as the timeline shows it
	keys  map[string]int // the number of each realstep.Step.Key
}

// number returns the number of a command, or 0 if it does not count.
func (n *changes) number(c bastion.Call) int {
	step, _ := realstep.Of(c)
	if step.Kind == realstep.Block || !command.Changes(c) {
		return 0
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if number, ok := n.keys[step.Key]; ok {
		return number
	}
	if typed := command.Host(c) + " " + command.Summary(c) + step.Key; typed != n.last {
		n.count++
		n.last = typed
	}
	if step.Key != "" {
		if n.keys == nil {
			n.keys = map[string]int{}
		}
		n.keys[step.Key] = n.count
	}
	return n.count
}

// restart numbers the commands of the second run from 1 again.
func (n *changes) restart() {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.count = 0
	n.last = ""
	n.keys = nil
}

// interruption ends a runbook after a number of changes, or during one of them.
type interruption struct {
	at   harness.InterruptionRecord
	end  func()        // stops the runbook
	gone chan struct{} // closed when the runbook has exited

	mu      sync.Mutex
	number  int      // the number of the last change that began
	name    string   // the change at which the runbook is stopped
	hosts   []string // the hosts of that change
	stopped bool     // the runbook was stopped during that change
	over    bool     // the runbook was ended
}

// otherHostsTimeout is how long scripts on other hosts get to reach the interruption point. They may never do so if they are
// waiting for the script that was stopped.
const otherHostsTimeout = 15 * time.Second

// begins must be called before each command, and the returned function after it. Past the interruption point, begins stops the
// runbook and waits for it to exit, so that the command never starts. For a script on a host it only returns an error, and the
// caller stops the script.
func (i *interruption) begins(ctx context.Context, c bastion.Call, change int) (ended func(), err error) {
	ended = func() {}
	if i == nil || change == 0 {
		return ended, nil
	}
	step, isStep := realstep.Of(c)
	i.mu.Lock()
	if change > i.at.Step || (i.over && step.Key == "") {
		i.over = true
		i.mu.Unlock()
		if step.Kind == realstep.Line {
			time.AfterFunc(otherHostsTimeout, i.end)
			return ended, context.Canceled
		}
		i.end()
		if isStep { // its caller runs on a host, and does not hang up
			<-i.gone
			return ended, context.Canceled
		}
		<-ctx.Done()
		return ended, context.Cause(ctx)
	}
	defer i.mu.Unlock()
	repeated := change == i.number && step.Key == ""
	i.number = max(i.number, change)
	if change < i.at.Step || repeated {
		return ended, nil
	}
	i.name = command.Summary(c)
	i.hosts = append(i.hosts, command.Host(c))
	if i.at.After == 0 {
		return ended, nil
	}
	timer := time.AfterFunc(i.at.After, func() {
		i.mu.Lock()
		defer i.mu.Unlock()
		i.stopped = true
		i.over = true
		i.end()
	})
	return func() { timer.Stop() }, nil
}

// interrupted runs the user's program until the interruption. again is false if the program ended before.
func (r *runbook) interrupted(ctx context.Context, path string) (out harness.Output, again bool, err error) {
	first, end := context.WithCancel(ctx)
	defer end()
	i := &interruption{at: r.procedure.Interruption, end: end, gone: make(chan struct{})}
	r.recovery.interruption.Store(i)
	out, err = r.run(first, path)
	r.recovery.effects.Wait()
	r.recovery.interruption.Store(nil)
	r.recovery.changes.restart()
	close(i.gone)
	i.mu.Lock()
	defer i.mu.Unlock()
	stopped := i.over && errors.Is(err, context.Canceled)
	if ctx.Err() != nil || (!stopped && (err != nil || out.ExitCode != 0)) || i.number < i.at.Step {
		return out, false, err
	}
	if r.end != nil { // the runbook exited, but left background jobs
		if err := r.end(); err != nil {
			return out, false, err
		}
		r.end = nil
		r.left = nil
		r.recovery.deskIdle = nil
	}
	at := &r.procedure.Interruption
	at.At = r.recorder.Now()
	at.Name = i.name
	at.Late = i.at.After > 0 && !i.stopped
	r.recorder.Say(harness.StepEvent, "", "the runbook is interrupted after command %d (%s), and is started again", i.at.Step, i.name)
	if err := r.site.Hosts.Everywhere(ctx, func(ctx context.Context, h harness.Host) (err error) {
		if i.at.Power && slices.Contains(i.hosts, h.Name()) {
			_, err = harness.Interrupted{Power: true}.Do(ctx, r.site, h, "")
		}
		return err
	}); err != nil {
		return out, true, err
	}
	r.procedure.AwaitRebooted(ctx)
	return out, true, nil
}
