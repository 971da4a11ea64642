package backups

import (
	"context"
	"time"
)

// slowdown is a period in which the job takes fewer backups.
type slowdown struct {
	delay time.Duration
	ended chan struct{}
}

// SlowDown delays each further backup until restore is called. A backup every second would fill the disk while a drill waits
// for people, because all backups are kept and the database grows.
func (b *Backups) SlowDown(delay time.Duration) (restore func()) {
	slow := &slowdown{delay: delay, ended: make(chan struct{})}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.pace.slow = slow
	return func() { close(slow.ended) }
}

// awaitSlowdown waits for the delay of a slowdown, or for its end.
func (b *Backups) awaitSlowdown(ctx context.Context) {
	b.mu.Lock()
	slow := b.pace.slow
	b.mu.Unlock()
	if slow == nil {
		return
	}
	select {
	case <-time.After(slow.delay):
	case <-slow.ended:
	case <-ctx.Done():
	}
}
