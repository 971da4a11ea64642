package fault

import (
	"context"
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/supervisor"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// UpgradeEtcd installs the new etcd on one host after another, following etcd's upgrade guide. It causes no damage, but lets a
// later fault hit a cluster during or after an upgrade.
type UpgradeEtcd struct{ Who harness.Selector }

func (f UpgradeEtcd) String() string { return fmt.Sprintf("upgrade etcd on %s", f.Who.Words()) }

// Inject upgrades the hosts, and waits for each until its etcd is healthy.
func (f UpgradeEtcd) Inject(ctx context.Context, s harness.Strike) (names []string, err error) {
	hosts, err := s.Select(ctx, f.Who)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", f, err)
	}
	for _, h := range hosts {
		names = append(names, h.Name())
		if err := upgrade(ctx, s, h); err != nil {
			return names, fmt.Errorf("%s: on %s: %w", f, h.Name(), err)
		}
	}
	return names, nil
}

func upgrade(ctx context.Context, s harness.Strike, h harness.Host) error {
	if _, err := (StopEtcd{Who: harness.Hosts(h.Name())}).Inject(ctx, s); err != nil {
		return err
	}
	if err := supervisor.Run(ctx, h, harness.InstallEtcd(harness.NewEtcd).String()+" && mv /root/etcd.yaml "+harness.ManifestPath); err != nil {
		return err
	}
	health, err := s.Render("{{etcdctl name}} endpoint health", h.Name())
	if err != nil {
		return err
	}
	return wait.UntilOr(ctx, wait.Often, "the new etcd is healthy", func(ctx context.Context) (bool, string, error) {
		out, err := h.Run(ctx, health)
		return out.ExitCode == 0, out.Stderr, err
	})
}
