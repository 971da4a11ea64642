package fault

import (
	"context"
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/supervisor"
)

// ExpireCertificates replaces the certificates of etcd and of the clients on a host by expired ones, with the same names and
// keys. The CA stays valid. Open connections outlive an expiry, so it also kills etcd, which starts again.
type ExpireCertificates struct{ Who harness.Selector }

func (f ExpireCertificates) String() string {
	return fmt.Sprintf("expire the certificates on %s and restart etcd", f.Who.Words())
}

// Inject returns when a new etcd runs.
func (f ExpireCertificates) Inject(ctx context.Context, s harness.Strike) ([]string, error) {
	return onEachHost(ctx, s, f, f.Who, func(ctx context.Context, h harness.Host) error {
		if err := s.ExpireCertificates(ctx, h); err != nil {
			return err
		}
		if err := kill(ctx, h); err != nil {
			return err
		}
		if err := supervisor.Revive(ctx, h); err != nil {
			return err
		}
		_, err := h.AwaitEtcd(ctx, "etcd runs again", func(now harness.EtcdState) bool { return now.PID != 0 })
		return err
	})
}
