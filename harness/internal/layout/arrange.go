package layout

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// peers returns the names in the node's initial cluster, in their order.
func (n *node) peers() (names []string) {
	for _, peer := range n.config.List("initial-cluster") {
		if name, _, _ := strings.Cut(peer, "="); !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// arrange checks that the nodes are one cluster, orders them, and names their hosts.
func arrange(nodes, others []*node) error {
	nameHosts(nodes, others) // done first, because a dry run continues after an error
	if slices.ContainsFunc(nodes, func(n *node) bool { return n.PeerURL == "" }) {
		return nil // the invalid peer URL has already been reported
	}
	if err := checkMembers(nodes); err != nil {
		return err
	}
	for _, n := range nodes {
		n.noteUnknownListedHost(slices.Concat(nodes, others))
	}
	founder, initial, err := initialCluster(nodes)
	if err != nil {
		return err
	}
	position := func(n *node) int {
		return slices.IndexFunc(strings.Split(initial, ","), func(entry string) bool { return strings.HasPrefix(entry, n.Name+"=") })
	}
	slices.SortStableFunc(nodes, func(a, b *node) int { return position(a) - position(b) })
	// If the user calls a host m2, the drill must also call it m2, so move it to that position.
	for i := range nodes {
		if at := slices.IndexFunc(nodes, func(n *node) bool { return n.isNamed(fmt.Sprint("m", i+1)) }); at >= 0 {
			nodes[i], nodes[at] = nodes[at], nodes[i]
		}
	}
	nameHosts(nodes, others)
	prepareBootstrap(nodes, founder, initial)
	return checkNames(slices.Concat(nodes, others))
}

func nameHosts(nodes, others []*node) {
	for i, n := range nodes {
		n.Host = fmt.Sprint("m", i+1)
	}
	nameOthers(others)
}

// checkNames refuses a name or an address that two nodes have.
func checkNames(nodes []*node) error {
	owners := map[string]*node{}
	for _, n := range nodes {
		names := n.Names()
		if n.Address.IsValid() {
			names = append(names, n.Address.String())
		}
		for _, name := range names {
			if other := owners[name]; other != nil && other != n {
				return fmt.Errorf("%s: %s is used by both %s and %s", cmp.Or(n.placeOf(name), n.cluster.Name), name, other.Hostname, n.Hostname)
			}
			owners[name] = n
		}
	}
	return nil
}

// prepareBootstrap sets Member.Birth to the overrides needed to bootstrap a new cluster, if the nodes' own settings cannot do so.
func prepareBootstrap(nodes []*node, founder *node, initial string) {
	birth := []string{"initial-cluster-state=new", "initial-cluster=" + initial, "initial-cluster-token=" + founder.config.Get("initial-cluster-token")}
	for _, change := range birth {
		name, value, _ := strings.Cut(change, "=")
		if at := slices.IndexFunc(nodes, func(n *node) bool { return n.config.Get(name) != value }); at >= 0 {
			founder.notes = append(founder.notes,
				nodes[at].errorf(name, "to bootstrap the cluster, all members use %s for their first start only", change).Error())
			for _, n := range nodes {
				n.Birth = append(n.Birth, change)
			}
		}
	}
	for _, n := range nodes {
		if urls := n.peerURLs(); !slices.Equal(urls, n.config.List(advertisedPeerURLs)) {
			n.Birth = append(n.Birth, advertisedPeerURLs+"="+strings.Join(urls, ","))
		}
	}
}

// checkMembers checks the name and the peer URL of each node.
func checkMembers(nodes []*node) error {
	var errs []error
	for i, n := range nodes {
		switch {
		case slices.ContainsFunc(nodes[:i], func(other *node) bool { return other.Name == n.Name }):
			errs = append(errs, n.errorf("name", "two nodes have the member name %s", n.Name))
		case len(nodes) > 1 && (strings.Contains(n.PeerURL, "//localhost:") || strings.Contains(n.PeerURL, "//127.")):
			errs = append(errs, n.errorf(advertisedPeerURLs, "the other members cannot reach %s at %s", n.Name, n.PeerURL))
		}
	}
	return errors.Join(errs...)
}

// initialCluster returns the initial-cluster value that bootstraps the cluster, and the node whose cluster token all nodes use.
//
// It is possible that no node has the correct list, because etcd ignores the setting once it has data. `kubeadm upgrade` lists
// only the node itself, a node that joined before an old member left lists both, and `member update` leaves an old URL there.
func initialCluster(nodes []*node) (founder *node, initial string, err error) {
	var entries []string
	for _, n := range nodes {
		if len(n.peers()) == len(nodes) && !slices.ContainsFunc(nodes, func(other *node) bool { return !n.lists(other) }) {
			return n, n.config.Get("initial-cluster"), nil
		}
		for _, url := range n.peerURLs() {
			entries = append(entries, n.Name+"="+url)
		}
	}
	return nodes[0], strings.Join(entries, ","), checkFormerMembers(nodes)
}

// checkFormerMembers adds a note about members that appear in initial-cluster but have no directory, assuming that they have
// left the cluster. It returns an error if the user more likely forgot the directory. That is the case if all nodes list
// the same members, or if the number of nodes is even.
func checkFormerMembers(nodes []*node) error {
	var names, former []string
	changed := false
	for _, n := range nodes {
		names = append(names, n.Name)
		changed = changed || !slices.Equal(slices.Sorted(slices.Values(n.peers())), slices.Sorted(slices.Values(nodes[0].peers())))
	}
	for _, n := range nodes {
		absent := slices.DeleteFunc(n.peers(), func(name string) bool { return slices.Contains(names, name) || slices.Contains(former, name) })
		if len(absent) == 0 {
			continue
		}
		list := strings.Join(absent, ", ")
		if !changed || len(nodes)%2 == 0 {
			return hint.Add(n.errorf("initial-cluster", "the initial cluster has %s, but the nodes' members are %s", strings.Join(n.peers(), ", "), strings.Join(names, ", ")),
				"add the files of %s; if a member has left the cluster, remove it from this setting in the copied files", list)
		}
		former = append(former, absent...)
		n.notes = append(n.notes, n.errorf("initial-cluster", "members without a directory are assumed to have left the cluster: %s", list).Error())
	}
	return nil
}
