package workload

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// service tracks whether etcd is available, based on the acknowledged probes.
type service struct {
	mu      sync.Mutex
	told    func(at time.Duration, serving bool)
	serving bool
	seen    bool          // a probe was acknowledged at all
	last    time.Duration // the last acknowledgement
	calm    time.Duration // the start of the current period without an outage
}

func newService(told func(time.Duration, bool)) *service { return &service{told: told} }

// acked notes an acknowledged probe.
func (s *service) acked(at time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.seen && at <= s.last {
		return // a later acknowledgement was already processed
	}
	if s.seen && at-s.last > harness.GapThreshold {
		if s.serving {
			s.change(s.last, false)
		}
		s.calm = at
	}
	if !s.seen {
		s.seen = true
		s.calm = at
	}
	s.last = at
	if !s.serving {
		s.change(at, true)
	}
}

func (s *service) change(at time.Duration, serving bool) {
	s.serving = serving
	s.told(at, serving)
}

// watch looks for missing acknowledgements, so that an outage is reported while it is in progress.
func (s *service) watch(ctx context.Context, clock func() time.Duration) {
	for pause := harness.GapThreshold; wait.For(ctx, pause) == nil; {
		pause = s.notice(clock)
	}
}

// notice reports an outage that has begun. It returns how long it takes at least until the next one can be noticed.
func (s *service) notice(clock func() time.Duration) time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	// Wait one more polling interval, for an acknowledgement that arrived in time but has not been processed yet.
	left := s.last + harness.GapThreshold + pollInterval - clock()
	if left >= 0 {
		return left + time.Millisecond
	}
	if s.serving {
		s.change(s.last, false)
	}
	return harness.GapThreshold
}

func (s *service) calmFor(since, calm time.Duration) (ok bool, seen string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case !s.seen:
		return false, "no probe was ever acknowledged"
	case s.last < since:
		return false, fmt.Sprintf("the last probe was acknowledged at %.3fs, before %.3fs", s.last.Seconds(), since.Seconds())
	case s.serving && s.last >= max(s.calm, since)+calm:
		return true, ""
	case !s.serving:
		return false, fmt.Sprintf("no probe was acknowledged since %.3fs", s.last.Seconds())
	}
	return false, fmt.Sprintf("no gap since %.3fs, and the last probe was acknowledged at %.3fs", s.calm.Seconds(), s.last.Seconds())
}

// Serving reports whether a probe was acknowledged within the last 250 ms.
func (t *Traffic) Serving() bool {
	t.service.mu.Lock()
	defer t.service.mu.Unlock()
	return t.service.serving
}

// ServedSince reports whether a probe was acknowledged after an offset.
func (t *Traffic) ServedSince(at time.Duration) bool { return t.service.since(at) }

func (s *service) since(at time.Duration) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.seen && s.last > at
}

// AwaitCalm waits until probes have been acknowledged for the duration calm without a pause of more than 250 ms. Only time
// after the offset since counts. If ctx ends first, the error describes the latest acknowledgements.
func (t *Traffic) AwaitCalm(ctx context.Context, since, calm time.Duration) error {
	return t.await(ctx, fmt.Sprintf("probes are acknowledged for %s without a gap", calm), func() (bool, string) {
		return t.service.calmFor(since, calm)
	})
}
