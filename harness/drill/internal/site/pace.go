package site

import (
	"context"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/pace"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
)

// Pace returns the slowest timing settings, such as the election timeout, that the members had before or after the recovery.
func (s *Site) Pace() pace.Pace {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.Cluster.Pace.Slowest(s.recoveredPace)
}

// ReadPace reads the settings with which the members run, because a recovery may have changed them or added members.
func (s *Site) ReadPace(ctx context.Context) {
	members := crew.Map(s.Hosts.Present(), func(h harness.Host) []string {
		state, _ := h.Etcd(ctx) // an unreachable host still counts as a peer
		return strings.Split(state.Settings, "\n")
	})
	s.mu.Lock()
	defer s.mu.Unlock()
	s.recoveredPace = pace.Of(members...)
}

// Limit extends a timeout to allow for slow timing settings and for the size of the preloaded data. It returns 0 for 0.
func (s *Site) Limit(usual time.Duration) time.Duration {
	if usual == 0 {
		return 0
	}
	return usual + s.Recorder.Slack(usual) + s.Pace().Slack()
}
