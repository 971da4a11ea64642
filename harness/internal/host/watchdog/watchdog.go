package watchdog

import (
	"context"
	"io"
	"sync/atomic"
	"time"
)

const (
	// HeartbeatInterval is the time between two heartbeats of the harness.
	HeartbeatInterval = 2 * time.Second
	// Timeout is how long a host runs without a heartbeat. The manual promises that it has stopped after 30 seconds.
	Timeout = 20 * time.Second
)

// AgentLostHint is the advice for harness.ErrAgentLost.
const AgentLostHint = "a container or a pod stops if firedrill is suspended or disconnected from it for 20 seconds. " +
	"Otherwise firedrill's agent on the host was killed, or memory ran out (see dmesg, or on Kubernetes: kubectl get events)"

// Watchdog measures for how long an agent has received nothing. The zero value is ready for use.
type Watchdog struct {
	received atomic.Bool // since the last tick
}

// Observe returns a session whose incoming data reset the watchdog. All data count, because a heartbeat may have to wait
// behind a large upload.
func (w *Watchdog) Observe(session io.ReadWriteCloser) io.ReadWriteCloser {
	return observedSession{ReadWriteCloser: session, watchdog: w}
}

type observedSession struct {
	io.ReadWriteCloser
	watchdog *Watchdog
}

func (s observedSession) Read(p []byte) (int, error) {
	n, err := s.ReadWriteCloser.Read(p)
	if n > 0 {
		s.watchdog.received.Store(true)
	}
	return n, err
}

const tickInterval = time.Second

// Wait returns true when nothing was received for Timeout, and false when ctx ends.
//
// It counts ticks instead of reading a clock. A ticker drops the ticks that its receiver misses, so a period in which the
// whole machine stood still counts as one tick.
func (w *Watchdog) Wait(ctx context.Context) (expired bool) {
	ticker := time.NewTicker(tickInterval)
	defer ticker.Stop()

	for silence := time.Duration(0); silence < Timeout; {
		select {
		case <-ctx.Done():
			return false
		case <-ticker.C:
		}

		silence += tickInterval
		received := w.received.Swap(false)
		if received {
			silence = 0
		}
	}
	return true
}
