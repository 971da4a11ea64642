package fault

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/supervisor"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// ChangeAddresses shuts down every host, and boots it at a new address with the same name and disk. The old addresses become
// unreachable. Each etcd stops cleanly, but a minority stops first, and so misses the last writes.
type ChangeAddresses struct {
	First string // the host that stops first; "" means the cluster's first
}

func (ChangeAddresses) String() string { return "shut down every host and boot it with a new address" }

// Needs requires hosts that can change their address.
func (ChangeAddresses) Needs() harness.Faultable { return harness.Faultable{Address: true} }

// Inject returns when the hosts are up, and their supervisors have started etcd with its old settings.
func (f ChangeAddresses) Inject(ctx context.Context, s harness.Strike) ([]string, error) {
	hosts, err := s.Select(ctx, harness.Everyone)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", f, err)
	}
	if len(hosts) == 0 {
		return nil, fmt.Errorf("%s: the cluster has no host", f)
	}
	if err := f.stop(ctx, s, hosts); err != nil {
		return nil, err
	}
	if err := s.Move(ctx, hosts); err != nil {
		return nil, fmt.Errorf("%s: %w", f, err)
	}
	return onEachHost(ctx, s, f, harness.Everyone, supervisor.Resume)
}

// shutdownGap is the pause between stopping one group of members and the next.
const shutdownGap = 500 * time.Millisecond

// stop stops the members in three groups: the largest minority, then the member whose loss ends the quorum, and then the rest.
// The last host therefore has every acknowledged write. Stopping the members one by one would take too long, because each may
// spend 7 s draining its clients.
func (f ChangeAddresses) stop(ctx context.Context, s harness.Strike, all []harness.Host) error {
	var hosts []string
	for _, h := range all {
		hosts = append(hosts, h.Name())
	}
	if first := slices.Index(hosts, f.First); first > 0 {
		hosts = slices.Concat(hosts[first:], hosts[:first])
	}
	minority := (len(hosts) - 1) / 2
	waves := [][]string{hosts[:minority], hosts[minority : minority+1], hosts[minority+1:]}
	for _, wave := range slices.DeleteFunc(waves, func(wave []string) bool { return len(wave) == 0 }) {
		if _, err := onEachHost(ctx, s, f, harness.Hosts(wave...), supervisor.Stop); err != nil {
			return err
		}
		if err := wait.For(ctx, shutdownGap); err != nil {
			return err
		}
	}
	return nil
}
