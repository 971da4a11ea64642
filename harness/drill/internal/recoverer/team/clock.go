package team

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// Pause stops the team's clock.
func (e *state) Pause() error {
	return e.act(func() (string, error) {
		switch {
		case e.paused():
			return "", nil
		case len(e.kept.Pauses) >= maxPauses:
			return "", refused("the limit of %d pauses has been reached", maxPauses)
		case e.armed && e.struck == 0:
			return "", hint.Add(refused("the fault is being injected"), "pause the game day after the fault has been injected")
		}
		e.kept.Pauses = append(e.kept.Pauses, harness.PauseRecord{From: e.clock()})
		e.turn()
		return "paused by " + facilitator, nil
	})
}

// Resume starts the team's clock again.
func (e *state) Resume() error { return e.resume(facilitator) }

func (e *state) resume(by string) error {
	return e.act(func() (string, error) {
		if !e.paused() {
			return "", nil
		}
		e.endPause()
		return "resumed by " + by, nil
	})
}

// expire ends a pause that has reached its maximum length.
func (e *state) expire() {
	_ = e.act(func() (string, error) { // a game day that is over needs no resuming
		if !e.paused() || e.clock() < e.pauseEnds() {
			return "", nil
		}
		e.endPause()
		return fmt.Sprintf("resumed automatically after a pause of %v", e.longest), nil
	})
}

// endPause ends a pause; e.mu is held.
func (e *state) endPause() {
	last := &e.kept.Pauses[len(e.kept.Pauses)-1]
	last.To = max(e.clock(), last.From+1) // 0 would mean still paused
	e.turn()
}

func (e *state) isPaused() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.paused()
}

// pauseEnds is when a pause ends at the latest; e.mu is held.
func (e *state) pauseEnds() time.Duration {
	return e.kept.Pauses[len(e.kept.Pauses)-1].From + e.longest
}

// turn wakes the timers after a pause begins or ends. e.mu must be held.
func (e *state) turn() {
	close(e.turned)
	e.turned = make(chan struct{})
}

// paused reports whether the clock is stopped; e.mu is held.
func (e *state) paused() bool {
	n := len(e.kept.Pauses)
	return n > 0 && e.kept.Pauses[n-1].To == 0
}

// waitUntilFault waits until the planned time of the fault, which pauses postpone.
func (e *state) waitUntilFault(ctx context.Context) error {
	e.mu.Lock()
	since := e.planned
	limit := e.strikeAt - e.planned
	e.mu.Unlock()
	return e.waitSince(ctx, since, limit)
}

// waitSinceFault waits until limit has elapsed since the fault, not counting pauses.
func (e *state) waitSinceFault(ctx context.Context, limit time.Duration) error {
	e.mu.Lock()
	since := e.struck
	e.mu.Unlock()
	return e.waitSince(ctx, since, limit)
}

// errEnded is returned when the game day ends first.
var errEnded = errors.New("the game day is over")

// waitSince waits until limit has elapsed after the time since, not counting pauses. Before the fault it does not finish during
// a pause. It also ends a pause that reaches its maximum length. The error is errEnded or ctx's cause.
func (e *state) waitSince(ctx context.Context, since, limit time.Duration) error {
	for {
		e.mu.Lock()
		now := e.clock()
		left := limit - (now - since - e.kept.Paused(since, now))
		turned := e.turned
		still := e.paused()
		if left <= 0 && (!still || e.struck > 0) {
			e.mu.Unlock()
			return nil
		}
		if still {
			left = e.pauseEnds() - now
		}
		e.mu.Unlock()
		select {
		case <-time.After(left):
			if still {
				e.expire()
			}
		case <-turned:
		case <-e.over:
			return errEnded
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}
