package clusterimport

import (
	"net"
	"net/url"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// addListedNames adds the names to the node's aliases under which its peers reach it, if it advertises another. The files cannot
// tell such a name from a stale entry of initial-cluster.
func (n *node) addListedNames() {
	for _, text := range n.entryIn(n.peers).PeerURLs {
		u, err := url.Parse(text)
		if err != nil {
			continue
		}
		name := u.Hostname()
		known := slices.Concat([]string{n.hostname, "localhost"}, n.aliases, n.member.Aliases)
		if layout.IsNodeName(name) && net.ParseIP(name) == nil && !slices.Contains(known, name) {
			n.aliases = append(n.aliases, name)
		}
	}
}
