//go:build linux

package systemd

import (
	"context"
	"fmt"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/child"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/lifecycle"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// unobservedPoll is how often the host's processes are searched for an etcd that the supervisor does not know.
const unobservedPoll = 500 * time.Millisecond

// FindUnobserved periodically scans for etcd processes that the supervisor does not know, and records an event for each. It
// requires two consecutive sightings, because a single scan can race with a normal start or exit.
func FindUnobserved(ctx context.Context, history *lifecycle.History, known func(pid int) bool) {
	sightings := map[int]int{}
	wait.Repeat(ctx, unobservedPoll, func(context.Context) {
		for _, p := range child.Processes() {
			args := p.Args()
			if !lifecycle.IsServer(args) || known(p.PID) {
				delete(sightings, p.PID)
				continue
			}
			sightings[p.PID]++
			if sightings[p.PID] == 2 {
				text := fmt.Sprintf("%s (pid %d) is running, but firedrill did not see it start", args[0], p.PID)
				history.Record(nil, &harness.HostEvent{Kind: harness.EtcdUnobserved, Text: text})
			}
		}
	})
}
