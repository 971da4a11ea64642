package team

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/bastion"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// enter registers a player's shell until leave is called. If session is set, a name that is in use is accepted: the player may
// have two terminals, or an earlier connection may have dropped unnoticed.
func (e *state) enter(name, session string) (leave func(), err error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	taken := slices.ContainsFunc(e.kept.Shells, func(s harness.ShellRecord) bool { return s.Name == name && s.Closed == 0 })
	switch {
	case e.isOverLocked():
		return nil, refused("the game day is over: %s", e.ended)
	case reserved(name):
		return nil, hint.Add(refused("the name %q is reserved", name), "pass a different name with --name")
	case taken && session == "":
		return nil, hint.Add(refused("the name %s is already in use", name), "pass a different name with --name")
	case len(e.kept.Shells) >= maxShells:
		return nil, refused("the limit of %d shells per game day has been reached", maxShells)
	}
	at := len(e.kept.Shells)
	e.kept.Shells = append(e.kept.Shells, harness.ShellRecord{Name: name, Opened: e.clock()})
	e.inside.Add(1)
	e.change()
	return func() {
		defer e.inside.Done()
		e.mu.Lock()
		defer e.mu.Unlock()
		if !e.isOverLocked() {
			e.kept.Shells[at].Closed = e.clock()
		}
		e.change()
	}, nil
}

// awaitLeave waits up to limit for all shells to disconnect.
func (e *state) awaitLeave(limit time.Duration) {
	left := make(chan struct{})
	go func() {
		defer close(left)
		e.inside.Wait()
	}()
	select {
	case <-left:
	case <-time.After(limit): // closing the bastion ends them
	}
}

// reserved reports whether players cannot use a name, because it is empty or could be mistaken for another.
func reserved(name string) bool {
	return strings.TrimSpace(name) != name || name == "" || strings.EqualFold(name, facilitator) || name == bastion.ByCompletion
}

// listShells prints the names of the open shells.
func listShells(_ context.Context, r request) error {
	_, err := fmt.Fprintln(r.streams.Out, strings.Join(r.calls.state.wall().Shells, "\n"))
	return err
}

// join lets somebody take part for as long as the call lasts.
func (t calls) join(ctx context.Context, name, session string, s harness.Streams) error {
	leave, err := t.state.enter(name, session)
	if err != nil {
		return err
	}
	defer leave()
	t.state.say("%s joined", name)
	defer func() {
		if !t.state.IsOver() {
			t.state.say("%s left", name)
		}
	}()
	kit, err := t.seat.kit(ctx, t.api, name)
	if err != nil {
		return err
	}
	kit.Greeting = t.greeting
	kit.News = t.news
	if err := json.NewEncoder(s.Out).Encode(kit); err != nil {
		return err
	}
	select {
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-t.state.over:
		_, err := fmt.Fprintf(s.Err, "the game day is over: %s\n", t.state.why())
		return err
	}
}
