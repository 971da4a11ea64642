package site

import (
	"context"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
)

// CutOff powers a host off. No recovery may power it on until Reconnect.
func (s *Site) CutOff(ctx context.Context, h harness.Host) error {
	s.Disks.Remember(ctx, h)
	s.Hosts.setCutOff(h, true)
	return h.PowerOff(ctx)
}

// Reconnect powers a host on that was cut off.
func (s *Site) Reconnect(ctx context.Context, h harness.Host) error {
	s.Disks.Forget(h)
	s.Hosts.setCutOff(h, false)
	return h.PowerOn(ctx)
}

func (hs *Hosts) setCutOff(h harness.Host, is bool) {
	hs.mu.Lock()
	defer hs.mu.Unlock()
	hs.unreachable[h] = is
}

// IsCutOff reports whether a complication has made a host unreachable.
func (hs *Hosts) IsCutOff(h harness.Host) bool {
	hs.mu.Lock()
	defer hs.mu.Unlock()
	return hs.unreachable[h]
}

// Reachable filters out the unreachable hosts. A list with a single host is returned unchanged, so that a script fails there
// instead of being skipped.
func (hs *Hosts) Reachable(hosts []string) []string {
	return slices.DeleteFunc(slices.Clone(hosts), func(name string) bool {
		return hs.IsCutOff(hs.Named(name)) && len(hosts) > 1
	})
}
