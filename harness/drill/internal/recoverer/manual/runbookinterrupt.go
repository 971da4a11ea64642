package manual

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/bastion"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer/command"
)

// interruption ends a runbook after a number of commands, or while one of them runs. Only commands that may change
// something count, and one that is repeated at once counts once.
type interruption struct {
	at  harness.InterruptionRecord
	end func() // the runbook

	mu      sync.Mutex
	number  int    // of the last command
	last    string // as the timeline shows it
	name    string // of the command after which the runbook ends
	host    string // that it works on; "" at the desk
	stopped bool   // while the command ran
	over    bool   // the runbook was ended
}

// begins is called before each command, and the function that it returns when the command has ended. When the runbook
// is to end, begins ends it, and waits for that: the next command must not begin.
func (i *interruption) begins(ctx context.Context, c bastion.Call) (ended func(), err error) {
	ended = func() {}
	if i == nil || !command.Changes(c) {
		return ended, nil
	}
	i.mu.Lock()
	defer i.mu.Unlock()
	typed := command.Host(c) + " " + command.Summary(c)
	if typed == i.last && !i.over {
		return ended, nil
	}
	if i.number == i.at.Step {
		i.over = true
		i.end()
		<-ctx.Done()
		return ended, context.Cause(ctx)
	}
	i.number, i.last = i.number+1, typed
	if i.number < i.at.Step {
		return ended, nil
	}
	i.name, i.host = command.Summary(c), command.Host(c)
	if i.at.After == 0 {
		return ended, nil
	}
	timer := time.AfterFunc(i.at.After, func() {
		i.mu.Lock()
		defer i.mu.Unlock()
		i.stopped, i.over = true, true
		i.end()
	})
	return func() { timer.Stop() }, nil
}

// interrupted runs the user's program until the interruption. again is false if the program ended before.
func (r *runbook) interrupted(ctx context.Context, path string) (out harness.Output, again bool, err error) {
	i := &interruption{at: r.procedure.Interruption}
	r.recovery.interruption = i
	out, err = r.program(ctx, path)
	r.recovery.interruption = nil
	stopped := i.over && errors.Is(err, context.Canceled)
	if ctx.Err() != nil || !stopped && (err != nil || out.ExitCode != 0) || i.number < i.at.Step {
		return out, false, err
	}
	if r.end != nil { // it had ended, and left something running
		if err := r.end(); err != nil {
			return out, false, err
		}
		r.end, r.left, r.recovery.deskIdle = nil, nil, nil
	}
	at := &r.procedure.Interruption
	at.At, at.Name, at.Late = r.recorder.Now(), i.name, i.at.After > 0 && !i.stopped
	r.recorder.Say(harness.StepEvent, "", "the runbook is interrupted after command %d (%s), and is started again", i.at.Step, i.name)
	if h := r.site.Hosts.Named(i.host); h != nil && i.at.Power {
		if _, err := (harness.Reboot{}).Do(ctx, r.site, h, ""); err != nil {
			return out, true, err
		}
	}
	r.procedure.AwaitRebooted(ctx)
	return out, true, nil
}
