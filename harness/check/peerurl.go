package check

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/settings"
)

// PeerURLKept fails if the recovery changed the peer URL of a single-member cluster to localhost, which is the default of a
// restore (etcdutl/etcdutl/snapshot_command.go). Such a member serves requests, but no other member can join it.
type PeerURLKept struct{ none }

// Name returns "peer-url-kept".
func (PeerURLKept) Name() string { return "peer-url-kept" }

// Claim returns the statement that is true if the check passes.
func (PeerURLKept) Claim() string { return "the peer URL of the only member has not become localhost" }

// Judge reads the member's own list.
func (PeerURLKept) Judge(ev *harness.Evidence) harness.Result {
	views, missing := finalViews(ev, ev.Hosts)
	for _, v := range views {
		if own, lost := lostPeerURL(ev, v); lost {
			return violated(nil, "the peer URL is %s, as after a restore without --name %s --initial-cluster %[2]s=%[3]s --initial-advertise-peer-urls %[3]s",
				strings.Join(v.Members[0].PeerURLs, ","), memberOn(ev, v.Host), own)
		}
	}
	return conclude(nil, missing, "no peer URL has become localhost")
}

// lostPeerURL reports whether the cluster has always had one member, and its peer URLs have become localhost. own is the URL
// that it should have.
func lostPeerURL(ev *harness.Evidence, v harness.MemberView) (own string, lost bool) {
	host, known := find(ev.Site, func(h harness.SiteHost) bool { return h.Host == v.Host })
	if !known || len(ev.BornHosts) != 1 || len(v.Members) != 1 {
		return "", false
	}
	urls := v.Members[0].PeerURLs
	isRemote := func(url string) bool { return !settings.Loopback(url) }
	return host.PeerURL, !slices.ContainsFunc(urls, isRemote) && !slices.Contains(urls, host.PeerURL)
}
