package layout

import (
	"fmt"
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

// noteUnknownListedHost sets UnknownListedHost. A name of the node under another domain resolves like every such name.
func (n *node) noteUnknownListedHost(all []*node) {
	for _, text := range listedURLs(n.config, n.Name) {
		u, err := url.Parse(text)
		if err != nil {
			continue
		}
		host := u.Hostname()
		isKnown := host == "localhost" || slices.ContainsFunc(all, func(other *node) bool { return other.isAt(host) })
		isOwnLabel := func(name string) bool { return firstLabel(name) == firstLabel(host) }
		mayBeAddress := IsAddress(host) && !n.Address.IsValid()
		mayBeName := firstLabel(host) != "" && !isOwnLabel(n.Hostname) && !slices.ContainsFunc(n.Aliases, isOwnLabel)
		if !isKnown && (mayBeAddress || mayBeName) {
			n.UnknownListedHost = host
			n.notes = append(n.notes, n.errorf("initial-cluster", "%s", n.UnknownListedHostProblem()).Error())
		}
	}
}

// UnknownListedHostProblem says what is unknown about UnknownListedHost, and how to settle it.
func (m Member) UnknownListedHostProblem() string {
	key := "aliases"
	if IsAddress(m.UnknownListedHost) {
		key = "address"
	}
	return fmt.Sprintf("initial-cluster lists %s at %s, which may be that host or a stale entry; set the host's `%s` in %s, or correct the entry",
		m.Name, m.UnknownListedHost, key, settingsFile)
}
