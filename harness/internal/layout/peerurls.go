package layout

import (
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
)

const advertisedPeerURLs = "initial-advertise-peer-urls"

// listedURLs returns the peer URLs of a member in the initial cluster of a configuration.
func listedURLs(config *etcdconfig.Config, member string) (urls []string) {
	for _, entry := range config.List("initial-cluster") {
		if text, isOwn := strings.CutPrefix(entry, member+"="); isOwn {
			urls = append(urls, text)
		}
	}
	return urls
}

// peerURLs returns the URLs that the node advertises to its peers, or else those of its entry in the initial cluster. etcd needs
// initial-advertise-peer-urls only to bootstrap a cluster (VerifyBootstrap and VerifyJoinExisting in server/config).
func (n *node) peerURLs() []string {
	listed := listedURLs(n.config, n.config.Get("name"))
	if listed != nil && n.config.Lookup(advertisedPeerURLs).Source == etcdconfig.Default {
		return listed
	}
	return n.config.List(advertisedPeerURLs)
}

// lists reports whether the node's initial cluster has another node with its present peer URLs.
func (n *node) lists(other *node) bool {
	return other.areSameURLs(listedURLs(n.config, other.Name), other.peerURLs())
}

// ListedPeerURLs returns the member's URLs in its own initial cluster, if they lead to the ones that it advertises. etcd's member
// list then has these.
func (m Member) ListedPeerURLs() []string {
	config := etcdconfig.Of(m.Flags)
	if listed := listedURLs(config, m.Name); m.areSameURLs(listed, config.List(advertisedPeerURLs)) {
		return listed
	}
	return nil
}

// areSameURLs compares two lists of the member's URLs as etcd does, which resolves their names (URLStringsEqual in pkg/netutil).
func (m Member) areSameURLs(a, b []string) bool {
	resolved := func(urls []string) (all []string) {
		for _, text := range urls {
			if u, err := url.Parse(text); err == nil && m.isAt(u.Hostname()) {
				text = u.Scheme + "://" + m.Hostname + ":" + u.Port()
			}
			all = append(all, text)
		}
		slices.Sort(all)
		return all
	}
	return slices.Equal(resolved(a), resolved(b))
}

// isAt reports whether a name or an address is that of the member's host.
func (m Member) isAt(host string) bool {
	isHost := func(name string) bool { return strings.EqualFold(name, host) }
	return isHost(m.Hostname) || slices.ContainsFunc(m.Aliases, isHost) || (m.Address.IsValid() && host == m.Address.String())
}

// learnListedHost gives the node the name or the address under which its own initial cluster lists it, unless the files
// contradict that. etcd has bootstrapped from these settings only if both URLs lead to the same address.
func (n *node) learnListedHost(all []*node) {
	listed := listedURLs(n.config, n.Name)
	if len(listed) != 1 {
		return
	}
	u, listedErr := url.Parse(listed[0])
	own, ownErr := url.Parse(n.PeerURL)
	if listedErr != nil || ownErr != nil || u.Scheme != own.Scheme || u.Port() != own.Port() || !n.isAt(own.Hostname()) {
		return
	}
	host := u.Hostname()
	if host == "localhost" || slices.ContainsFunc(all, func(other *node) bool { return other.isAt(host) }) {
		return
	}

	switch address, err := netip.ParseAddr(host); {
	case err != nil && hostName.MatchString(host):
		n.Aliases = append(n.Aliases, host)
	case IsAddress(host) && !n.Address.IsValid():
		n.Address = address
	default:
		return
	}
	n.notes = append(n.notes, n.errorf("initial-cluster", "%s is assumed to be the same host as %s", host, own.Hostname()).Error())
}
