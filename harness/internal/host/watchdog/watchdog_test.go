package watchdog

import (
	"context"
	"fmt"
	"io"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestWatchdogExpiresAfterTheLastHeartbeat(t *testing.T) {
	const promised = 30 * time.Second

	for _, c := range []struct {
		name       string
		heartbeats int
		closes     bool
	}{
		{name: "the harness never connects"},
		{name: "the harness becomes silent", heartbeats: 100},
		{name: "the session ends", heartbeats: 100, closes: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var w Watchdog
				harnessEnd, agentEnd := net.Pipe()
				defer harnessEnd.Close()
				go func() { _, _ = io.Copy(io.Discard, w.Observe(agentEnd)) }()

				expiry := make(chan time.Time, 1)
				go func() {
					w.Wait(t.Context())
					expiry <- time.Now()
				}()

				for range c.heartbeats {
					<-time.After(HeartbeatInterval)
					fmt.Fprint(harnessEnd, ".")
				}
				lastHeartbeat := time.Now()
				if c.closes {
					harnessEnd.Close()
				}

				silence := (<-expiry).Sub(lastHeartbeat)
				if silence < Timeout || silence >= promised {
					t.Errorf("the watchdog expired %v after the last heartbeat, want between %v and %v", silence, Timeout, promised)
				}
			})
		})
	}
}

func TestWatchdogDoesNotExpireWhenTheAgentEnds(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()

	if new(Watchdog).Wait(ctx) {
		t.Error("Wait returned true for a cancelled context, want false")
	}
}

func TestHintNamesTheTimeout(t *testing.T) {
	want := fmt.Sprintf("%d seconds", Timeout/time.Second)
	if !strings.Contains(AgentLostHint, want) {
		t.Errorf("the hint is %q, want it to contain %q", AgentLostHint, want)
	}
}
