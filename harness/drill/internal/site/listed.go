package site

import (
	"cmp"
	"context"
	"net"
	"net/url"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/settings"
)

// WithListedMembers updates the hosts with the choices that a recovery is free to make: the port of a member's peer URL, provided
// that peers reach etcd there, and the name of a member.
func (s *Site) WithListedMembers(ctx context.Context, hosts []harness.SiteHost, views []harness.MemberView) []harness.SiteHost {
	for _, view := range views {
		at := slices.IndexFunc(hosts, func(h harness.SiteHost) bool { return h.Host == view.Host })
		own := slices.IndexFunc(view.Members, func(m harness.Member) bool { return m.ID == view.MemberID })
		if at < 0 || own < 0 {
			continue
		}

		host, member := &hosts[at], view.Members[own]
		if member.Name != "" && (s.Cluster.isNewMachine(host.Host) || s.isUnusedName(member.Name, hosts)) {
			host.Member = member.Name
		}
		s.addGuessedAliases(ctx, host, member)
		if len(member.PeerURLs) == 1 {
			host.PeerURL = s.withListedPort(ctx, *host, member.PeerURLs[0])
		}
	}
	return hosts
}

// isUnusedName reports whether no host's member has a name, or had it before the recovery. Operators who look a member up by a reused
// name would act on the wrong host.
func (s *Site) isUnusedName(name string, hosts []harness.SiteHost) bool {
	return !slices.ContainsFunc(hosts, func(h harness.SiteHost) bool {
		return h.Member == name || cmp.Or(s.Provider.Member(h.Host).Name, h.Host) == name
	})
}

// withListedPort returns a host's peer URL, with the port of the listed URL if that leads to its etcd.
func (s *Site) withListedPort(ctx context.Context, host harness.SiteHost, listedURL string) string {
	own, ownErr := url.Parse(host.PeerURL)
	listed, listedErr := url.Parse(listedURL)
	if ownErr != nil || listedErr != nil || listed.Port() == own.Port() || !s.acceptsPeers(ctx, host, listed) {
		return host.PeerURL
	}
	own.Host = net.JoinHostPort(own.Hostname(), listed.Port())
	return own.String()
}

// acceptsPeers reports whether a host's etcd accepts peers from other hosts at the port of a URL.
func (s *Site) acceptsPeers(ctx context.Context, host harness.SiteHost, at *url.URL) bool {
	h := s.Hosts.Named(host.Host)
	port := settings.PortInside(s.Provider.HostSettings(ctx, []harness.Host{h})[host.Host].Supervision, at.Port())
	config, known := ConfigOn(ctx, h)
	return known && slices.ContainsFunc(config.List("listen-peer-urls"), func(text string) bool {
		listener, err := url.Parse(text)
		return err == nil && listener.Scheme == at.Scheme && listener.Port() == port && !settings.Loopback(text)
	})
}
