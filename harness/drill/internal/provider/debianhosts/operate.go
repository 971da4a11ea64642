package debianhosts

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/settings"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/supervisor"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// AfterStrike starts replacements for the lost hosts in the background. It ends the regular runs of the backup job. The user's
// job may run once more in BeforeRecovery.
func (p *Provider) AfterStrike(ctx context.Context) {
	p.site.Backups.Stop()
	if p.layout.Replacement == harness.ReplacementNone {
		for _, name := range p.layout.Lost {
			p.site.Hosts.SetAside(name)
		}
	}
	lost := slices.DeleteFunc(slices.Clone(p.site.Cluster.Initial), func(name string) bool { return p.site.Hosts.Named(name) != nil })
	p.replaced = p.inBackground(ctx, func(ctx context.Context) error {
		return crew.Do(lost, func(name string) error {
			if err := p.replace(ctx, name); err != nil {
				return fmt.Errorf("replace the lost host %s: %w", name, err)
			}
			return nil
		})
	})
}

// BeforeRecovery waits for the replacement hosts, and prepares the clients and the backups for a manual recovery.
func (p *Provider) BeforeRecovery(ctx context.Context, r site.Recovery) error {
	if p.replaced == nil {
		return nil
	}
	if err := p.replaced(ctx); err != nil {
		return err
	}
	p.recordFirewallsOfNewMachines(ctx)
	p.recordWhatSurvivesTotalLoss()
	for _, h := range p.site.Hosts.Present() {
		p.recordOutdatedSupplies(ctx, h)
	}
	// The user's backup job comes first, because it may start etcd's unit, whose start limit prepareManual resets.
	if err := p.backups.BeforeRecovery(ctx, r); err != nil || !r.Manual {
		return err
	}
	if err := p.prepareManual(ctx, r); err != nil {
		return err
	}
	if err := p.bootReplacements(ctx); err != nil {
		return err
	}
	if r.GameDay {
		return nil // the team is already at work, and an estimate must not end its exercise
	}
	return p.checkEngineDisk(ctx)
}

// prepareManual leaves the hosts and the clients as an engineer on call would find them.
func (p *Provider) prepareManual(ctx context.Context, r site.Recovery) error {
	if err := errors.Join(p.notePods(ctx, false), p.site.Hosts.Everywhere(ctx, p.ageCrashLoop), p.site.Hosts.Everywhere(ctx, p.ageConnections)); err != nil {
		return err
	}
	// The fault and ageCrashLoop stop etcd with systemctl, which also stops the units that require etcd. A crash would not, so
	// start them again.
	if err := p.site.Hosts.Everywhere(ctx, p.StartServices); err != nil {
		return err
	}
	// Clients keep the endpoints of all expected members, because hosts keep their names. So it does not matter who
	// starts etcd: the recovery, or a reboot.
	return p.site.Announce(ctx, r.Members)
}

// ageCrashLoop leaves a unit whose etcd keeps failing as it would be some minutes later: one that restarts quickly has
// given up, and its start limit has expired. Otherwise systemd would refuse to start it for a recovery that begins at once.
func (p *Provider) ageCrashLoop(ctx context.Context, h harness.Host) error {
	if state, err := h.Etcd(ctx); err != nil || state.Exits < 2 {
		return nil // a host that is off has no start limit
	}
	return p.expireStartLimit(ctx, h)
}

// ageConnections ends etcd's connections to the peers whose addresses no machine has any more, as its timeouts would within a
// minute. Those of clients stay, because they may hang for ever.
// If a member is removed while the leader still writes to such a connection, the leader stops for several seconds (removePeer in
// server/etcdserver/api/rafthttp/transport.go waits for that write, and holds the lock that sending needs).
func (p *Provider) ageConnections(ctx context.Context, h harness.Host) error {
	peer, err := url.Parse(p.layoutOf(h.Name()).PeerURL)
	if err != nil {
		return err
	}
	for _, lost := range p.layout.Lost {
		if address := p.site.Hosts.LastAddress(lost); p.layout.Successor(lost) != lost && address != "" {
			// A member writes to the connections that its peers have opened.
			filter := words.Quote(fmt.Sprintf("dst %s and sport = :%s", address, peer.Port()))
			_, _ = h.Run(ctx, "ss --kill --tcp state established "+filter) // the host may be off, or the kernel unable
		}
	}
	return nil
}

// expireStartLimit stops a failing unit if it would reach its start limit, and then resets that limit.
func (p *Provider) expireStartLimit(ctx context.Context, h harness.Host) error {
	m := p.layoutOf(h.Name())
	if m.Unit == "" {
		return nil
	}
	out, err := h.Run(ctx, "systemctl show --all --property="+settings.UnitProperties+" -- "+words.Quote(m.Unit))
	if err == nil && settings.ReachesStartLimit(strings.Split(strings.TrimSpace(out.Stdout), "\n")) {
		err = supervisor.Stop(ctx, h)
	}
	if err != nil {
		return err
	}
	reset := "systemctl reset-failed " + words.Quote(m.Unit)
	if m.Prerequisites != nil {
		reset = "systemctl reset-failed" // they start with each attempt, so they reach their own limits
	}
	_, err = h.Run(ctx, reset) // it fails for an unloaded unit, which has no limit
	return err
}

// CheckNewHost accepts only the names of the cluster's hosts, because no other host has files.
func (p *Provider) CheckNewHost(name string) error {
	if hosts := p.layout.HostsAfterLoss(); !slices.Contains(hosts, name) {
		return fmt.Errorf("the hosts of this cluster are %s", words.And(hosts))
	}
	return nil
}

// StartEtcd asks the host's supervisor to start etcd.
func (*Provider) StartEtcd(ctx context.Context, h harness.Host, flags, changes []string) (unchanged bool, err error) {
	return false, supervisor.Start(ctx, h, flags, changes...)
}

// StopEtcd asks the host's supervisor to stop etcd.
func (*Provider) StopEtcd(ctx context.Context, h harness.Host) error { return supervisor.Stop(ctx, h) }
