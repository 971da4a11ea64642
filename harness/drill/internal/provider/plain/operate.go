package plain

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/port"
)

// AfterMove points the clients at a closed port if they would still reach the hosts. The published port of a container
// does not change with its address.
func (p *Provider) AfterMove(_ context.Context, hosts []harness.Host, formerEndpoint string) error {
	if hosts[0].ClientAddress() != formerEndpoint {
		return nil
	}
	closed, err := port.Reserve()
	if err != nil {
		return err
	}
	p.mu.Lock()
	p.release = append(p.release, closed.Release)
	p.mu.Unlock()
	return p.site.Misdirect(net.JoinHostPort("127.0.0.1", strconv.Itoa(closed.Number)))
}

// AfterStrike does nothing, because the recovery orders its own hosts.
func (*Provider) AfterStrike(context.Context) {}

// BeforeRecovery does nothing, because the recovery fetches its own backup.
func (*Provider) BeforeRecovery(context.Context, site.Recovery) error { return nil }

// SpoilCopies returns the backup's name in the store. The hosts have no copies.
func (*Provider) SpoilCopies(_ context.Context, newest harness.Backup, _ harness.Complication) (string, int64, error) {
	return newest.Name, newest.Bytes, nil
}

// CheckNewHost accepts every name.
func (*Provider) CheckNewHost(string) error { return nil }

// StartEtcd writes a host's manifest, and waits until the agent has started etcd by it.
func (*Provider) StartEtcd(ctx context.Context, h harness.Host, flags, changes []string) (unchanged bool, err error) {
	manifest := harness.ChangedManifest(flags, changes...)
	was, err := h.Etcd(ctx)
	if err != nil {
		return false, err
	}
	var old strings.Builder
	if err := h.Download(ctx, harness.ManifestPath, &old); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return false, err
	}
	if err := h.Upload(ctx, harness.ManifestPath, 0o600, strings.NewReader(manifest)); err != nil {
		return false, err
	}
	if old.String() == manifest && was.PID != 0 {
		return true, nil
	}
	_, err = h.AwaitEtcd(ctx, "the start of etcd", func(s harness.EtcdState) bool { return s.Starts > was.Starts })
	return false, err
}

// StopEtcd removes a host's manifest, and waits until etcd has ended.
func (*Provider) StopEtcd(ctx context.Context, h harness.Host) error {
	out, err := h.Run(ctx, "rm -f "+harness.ManifestPath)
	if err != nil {
		return err
	}
	if out.ExitCode != 0 {
		return fmt.Errorf("%w: remove the manifest of %s: %s", site.ErrMistake, h.Name(), strings.TrimSpace(out.Stderr))
	}
	_, err = h.AwaitEtcd(ctx, "the exit of etcd", func(s harness.EtcdState) bool { return s.PID == 0 && !s.Manifest })
	return err
}

// StartServices does nothing, because only etcd runs on these hosts.
func (*Provider) StartServices(context.Context, harness.Host) error { return nil }
