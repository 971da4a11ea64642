package team

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/gameday"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/bastion"
)

// rules is a game day whose clock a test sets.
type rules struct {
	*state
	now   atomic.Int64
	typed []harness.StepRecord
}

func newRules() *rules {
	r := &rules{}
	r.set(time.Second)
	r.state = newState(false, time.Hour, func() time.Duration { return time.Duration(r.now.Load()) }, func(string, ...any) {})
	return r
}

func (r *rules) set(at time.Duration) { r.now.Store(int64(at)) }

// refuses fails the test unless an error says no, and why.
func refuses(t *testing.T, what string, err error, why string) {
	t.Helper()
	var no *bastion.Refusal
	if err == nil || !errors.Is(err, gameday.ErrRefused) && !errors.As(err, &no) || !strings.Contains(err.Error(), why) {
		t.Errorf("%s: %v, and it should be refused, because %s", what, err, why)
	}
}

func exec(by string, argv ...string) bastion.Call {
	return bastion.Call{By: by, Verb: bastion.Exec, Args: append([]string{"m1"}, argv...)}
}

var wipe = exec("ann", "rm", "-rf", "/var/lib/etcd")

// Between the strike and the recovery's beginning the drill looks at what there is: who
// would change it waits, and who only looks does not.
func TestChangesWaitForTheRecoveryToBegin(t *testing.T) {
	for name, end := range map[string]func(*rules){
		"it begins":        func(r *rules) { r.begins() },
		"it is paused":     func(r *rules) { _ = r.Pause(); r.begins() },
		"it is over":       func(r *rules) { _ = r.Stop("enough") },
		"the caller hangs": nil,
	} {
		synctest.Test(t, func(t *testing.T) {
			t.Log(name)
			r := newRules()
			r.markFaultInjected()
			if err := r.admit(t.Context(), exec("ann", "ls", "/")); err != nil {
				t.Fatal(err)
			}
			ctx, hangUp := context.WithCancel(t.Context())
			defer hangUp()
			admitted := make(chan error, 1)
			go func() { admitted <- r.admit(ctx, wipe) }()
			synctest.Wait()
			select {
			case err := <-admitted:
				t.Fatalf("it did not wait: %v", err)
			default:
			}
			if end != nil {
				end(r)
			} else {
				hangUp()
			}
			err := <-admitted
			switch name {
			case "it begins":
				if err != nil {
					t.Error(err)
				}
			case "it is paused":
				refuses(t, "a call", err, "paused")
			case "it is over":
				refuses(t, "a call", err, "enough")
			default:
				if !errors.Is(err, context.Canceled) {
					t.Error(err)
				}
			}
		})
	}
}

// A facilitator who pauses it and closes the lid holds nobody for ever, whatever waits.
func TestForgottenPauseExpires(t *testing.T) {
	for name, waits := range map[string]func(*rules) func(context.Context) error{
		"before the strike": func(r *rules) func(context.Context) error {
			r.planStrike(r.clock() + time.Second)
			return r.waitUntilFault
		},
		"after it": func(r *rules) func(context.Context) error {
			r.markFaultInjected()
			r.begins()
			return func(ctx context.Context) error { return r.waitSinceFault(ctx, time.Second) }
		},
	} {
		simulated := func(t *testing.T) {
			begun := time.Now()
			r := newRules()
			r.clock, r.longest = func() time.Duration { return time.Second + time.Since(begun) }, 300*time.Millisecond
			wait := waits(r)
			if err := r.Pause(); err != nil {
				t.Fatal(err)
			}
			if w := r.wall(); !w.Paused || w.PauseEnds <= w.Now || w.PauseEnds > w.Now+r.longest {
				t.Errorf("it is %v, and goes on at %v", w.Now, w.PauseEnds)
			}
			if err := wait(t.Context()); err != nil {
				t.Fatal(err)
			}
			if w := r.wall(); w.Paused || w.PauseEnds != 0 {
				t.Errorf("%+v", w)
			}
			is := r.record().Pauses
			if took := is[0].To - is[0].From; len(is) != 1 || took < r.longest || time.Since(begun) < time.Second+r.longest {
				t.Errorf("after %v: %+v", time.Since(begun), is)
			}
		}
		t.Run(name, func(t *testing.T) { synctest.Test(t, simulated) })
	}
}

// Until the moment at which it strikes a pause holds it, and from then on there is none.
func TestPauseDelaysTheStrike(t *testing.T) {
	r := newRules()
	r.planStrike(31 * time.Second)
	r.set(11 * time.Second)
	if err := r.Pause(); err != nil {
		t.Fatal(err)
	}
	r.set(60 * time.Second)
	if r.tryArm() {
		t.Error("it strikes although it is paused")
	}
	r.mu.Lock()
	if at := r.strikesAt(60 * time.Second); at != 80*time.Second {
		t.Errorf("paused at 11 s, it is to strike at %v of 60 s, and 20 s are left", at)
	}
	r.mu.Unlock()
	passed := make(chan error, 1)
	go func() { passed <- r.waitUntilFault(t.Context()) }()
	r.set(90 * time.Second) // what was to pass has passed, had nobody paused
	select {
	case err := <-passed:
		t.Fatalf("it waits for nobody: %v", err)
	case <-time.After(20 * time.Millisecond):
	}
	r.set(60 * time.Second)
	if err := r.Resume(); err != nil {
		t.Fatal(err)
	}
	r.set(80 * time.Second)
	if err := errors.Join(r.Pause(), r.Resume()); err != nil { // which has it look again
		t.Fatal(err)
	}
	if err := <-passed; err != nil {
		t.Fatal(err)
	}
	if !r.tryArm() {
		t.Error("nobody pauses it, and it does not strike")
	}
	refuses(t, "a pause", r.Pause(), "the fault is being injected")
	r.markFaultInjected()
	if err := r.Pause(); err != nil {
		t.Error(err)
	}
}
