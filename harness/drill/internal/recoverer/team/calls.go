package team

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/bastion"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer/command"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer/manual"
	"github.com/etcd-firedrill/firedrill/harness/gameday"
	"github.com/etcd-firedrill/firedrill/harness/hint"
)

// calls is the host API as the team of a game day gets it.
type calls struct {
	api   manual.HostAPI
	state *state
	seat  seat

	greeting string
	news     string // the path of its socket

	checkGoals func(context.Context) ([]gameday.Goal, error)
}

// handlers carry out the operations that work only on a game day.
var handlers = map[string]func(context.Context, request) error{
	bastion.Join: func(ctx context.Context, r request) error {
		return r.calls.join(ctx, r.args[0], r.optional(1), r.streams)
	},
	bastion.Shell:   runShell,
	bastion.Shells:  listShells,
	bastion.Resize:  resizeShell,
	bastion.Goals:   printGoals,
	bastion.Notice:  takeNotice,
	bastion.Done:    func(_ context.Context, r request) error { return r.calls.state.Done(r.by) },
	bastion.Leave:   func(_ context.Context, r request) error { return r.calls.state.Leave(r.by) },
	bastion.Resume:  func(_ context.Context, r request) error { return r.calls.state.resume(r.by) },
	bastion.CallOff: func(_ context.Context, r request) error { return r.calls.state.stop(r.by, r.args[0]) },
}

type request struct {
	calls    calls
	by       string
	args     []string
	streams  harness.Streams
	exitCode *int // a handler may set it
}

// optional returns an optional argument, or "".
func (r request) optional(i int) string {
	if i < len(r.args) {
		return r.args[i]
	}
	return ""
}

// Do carries out one call of the team, if the rules allow it.
func (t calls) Do(ctx context.Context, c bastion.Call, s harness.Streams) (code int, err error) {
	if command.Completes(c) {
		return t.api.Do(ctx, c, s)
	}
	by := cmp.Or(c.By, nobody)
	if err := checkName(by); err != nil {
		return 0, &bastion.Refusal{Err: err}
	}
	if err := t.seat.admit(c); err != nil {
		return 0, err
	}
	handle := handlers[c.Verb]
	if handle == nil {
		if t.seat.needsPreparing(c) {
			if err := t.state.awaitBegun(ctx); err != nil {
				return 0, err
			}
		}
		if err := t.state.admit(ctx, c); err != nil {
			return 0, err
		}
		if code, err = t.api.Do(ctx, c, s); err == nil && c.Verb == bastion.New {
			err = t.seat.equipNewHost(ctx)
		}
		return code, err
	}
	err = handle(ctx, request{calls: t, by: by, args: c.Args, streams: s, exitCode: &code})
	if errors.Is(err, gameday.ErrRefused) {
		return 0, &bastion.Refusal{Err: err}
	}
	return code, err
}

// takeNotice records a report of the disaster. The answer is the same before the strike.
func takeNotice(_ context.Context, r request) error {
	if err := r.calls.state.noticeBy(r.by, command.Typed(bastion.Call{Verb: bastion.Notice})); err != nil {
		return err
	}
	_, err := fmt.Fprintf(r.streams.Out, "Recorded: %s noticed a problem.\nWhen the cluster is recovered, type: firedrill gameday --done\n", r.by)
	return err
}

// checkName refuses names that others could take for the facilitator's, or a shell's.
func checkName(by string) error {
	if reserved(by) {
		return hint.Add(refused("the name %q is reserved", by), "pass a different name with --name or --by")
	}
	return nil
}

// admit lets a call of the team through. Between the strike and the
// beginning of the recovery the drill collects evidence of the disaster. A call that would change that
// waits until it has.
func (e *state) admit(ctx context.Context, c bastion.Call) error {
	change := command.Changes(c)
	for {
		e.mu.Lock()
		switch {
		case e.isOverLocked():
			e.mu.Unlock()
			return bastion.Refuse("the game day is over: %s", e.why())
		case e.paused():
			e.mu.Unlock()
			return hint.Add(bastion.Refuse("the game day is paused by %s", facilitator), "the dashboard shows when the game day resumes; the team's clock is stopped until then")
		}
		wait := change && e.struck > 0 && !e.hasBegun()
		e.mu.Unlock()
		if !wait {
			return nil
		}
		if err := e.awaitBegun(ctx); err != nil {
			return err
		}
	}
}

func (e *state) hasBegun() bool {
	select {
	case <-e.started:
		return true
	default:
		return false
	}
}

// nobody is the name of those who type and do not say who they are.
const nobody = "somebody"
