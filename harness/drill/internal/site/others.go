package site

import (
	"context"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
)

// provisionOther creates a host without etcd. Faults and post-recovery tests do not affect it.
func (hs *Hosts) provisionOther(ctx context.Context, name string) error {
	h, err := hs.rack.Provision(ctx, harness.HostSpec{Name: name, Event: hs.otherEvent})
	if err != nil {
		return err
	}
	hs.provider.Listen(ctx, h)
	if err := hs.keepIfWanted(ctx, h); err != nil {
		return err
	}
	hs.mu.Lock()
	defer hs.mu.Unlock()
	hs.others[name] = h
	return nil
}

// ProvisionWorkstation starts the operator's workstation for a drill in system containers.
func (hs *Hosts) ProvisionWorkstation(ctx context.Context, rack realhost.Rack) (realhost.Host, error) {
	h, err := rack.Workstation(ctx, hs.otherEvent)
	if err != nil {
		return nil, err
	}
	return h, hs.keepIfWanted(ctx, h)
}

// otherEvent receives the events of a machine without etcd. Only the loss of its agent matters, which ends the drill.
func (hs *Hosts) otherEvent(e harness.HostEvent) {
	if e.Kind == harness.AgentLost {
		hs.feed.event(e)
	}
}

// Others returns the hosts without etcd.
func (hs *Hosts) Others() (hosts []harness.Host) {
	hs.mu.Lock()
	defer hs.mu.Unlock()
	for _, name := range hs.cluster.Others {
		if h := hs.others[name]; h != nil {
			hosts = append(hosts, h)
		}
	}
	return hosts
}

// WithOthers returns the hosts that are present, and those without etcd.
func (hs *Hosts) WithOthers() []harness.Host { return append(hs.Present(), hs.Others()...) }

// Addresses returns every address that a host has, or had.
func (hs *Hosts) Addresses() (addresses []string) {
	for _, h := range hs.Others() {
		addresses = append(addresses, h.PeerAddress())
	}
	hs.mu.Lock()
	defer hs.mu.Unlock()
	return append(addresses, hs.addresses...)
}
