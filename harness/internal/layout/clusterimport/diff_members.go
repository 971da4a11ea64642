package clusterimport

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

func (p peer) String() string { return cmp.Or(p.Name, strings.Join(p.PeerURLs, ",")) }

func (p peer) is(m layout.Member) bool {
	return (p.Name != "" && p.Name == m.Name) || slices.Contains(p.PeerURLs, m.PeerURL)
}

func isListed(peers []peer, m layout.Member) bool {
	return slices.ContainsFunc(peers, func(p peer) bool { return p.is(m) })
}

// isAmong reports whether the node is in a member list. Its copy counts too, because the user may have filled in a name that
// the node computes.
func (n *node) isAmong(peers []peer) bool {
	return isListed(peers, n.member) || isListed(peers, n.copied.Member)
}

func peerNames(peers []peer) string {
	var names []string
	for _, p := range peers {
		names = append(names, p.String())
	}
	return words.And(items(names...))
}

// memberList returns etcd's members, or nil unless all members of the directory that have answered agree.
func (c *comparison) memberList() []peer {
	var first *node
	for _, n := range c.nodes {
		if len(n.peers) == 0 || !n.copied.HasEtcd {
			continue
		}
		first = cmp.Or(first, n)
		if peerNames(n.peers) != peerNames(first.peers) {
			text := fmt.Sprintf("etcd's members are %s here, but %s on %s", peerNames(n.peers), peerNames(first.peers), first.hostname)
			c.differ(Finding{Host: n.hostname, Text: text}, "compare `etcdctl member list` on the nodes, because the cluster may be split")
			return nil
		}
	}
	if first == nil {
		return nil
	}
	return first.peers
}

// takeFormerMembers returns the directory's members that have left the cluster. Their nodes need not be readable.
func (c *comparison) takeFormerMembers(peers []peer) (former []layout.DirectoryHost) {
	for _, h := range c.dir.Hosts {
		if peers == nil || !h.HasEtcd || h.Member.Name == "" || isListed(peers, h.Member) {
			continue
		}
		n := c.nodeNamed(h.Member.Hostname)
		if n != nil && (n.isAmong(peers) || len(n.peers) > 0) {
			continue
		}
		former = append(former, h)
		delete(c.failures, h.Member.Hostname)
		c.dropNode(n)
	}
	return former
}

func (c *comparison) dropNode(n *node) {
	c.nodes = slices.DeleteFunc(c.nodes, func(other *node) bool { return other == n })
}

// chooseMembers finds the members among the nodes.
func (c *comparison) chooseMembers(peers []peer) {
	for _, n := range slices.Clone(c.nodes) {
		_, isKnown := hostNamed(c.dir.Hosts, n.hostname)
		switch {
		case n.copied.HasEtcd && !n.hasEtcd():
			c.failures[n.hostname] = hint.Add(errors.New("etcd was not found"), "check that etcd runs on every member")
			c.dropNode(n)
		case !n.hasEtcd():
		case n.copied.HasEtcd || n.isAmong(peers):
			c.members = append(c.members, n)
		case !isKnown:
			c.failures[n.hostname] = hint.Add(errors.New("it has an etcd, which the directory's members do not list"),
				"name only the nodes of this cluster")
			c.dropNode(n)
		}
	}

	for _, n := range c.members {
		if len(n.peers) == 0 {
			c.unread(Finding{Host: n.hostname, Text: fmt.Sprintf("etcd did not list its members (%v)", n.peersError),
				Advice: "check that etcd runs on every member; --verbose shows the requests"})
		}
	}
}

// reportAddedMembers reports the members whose nodes are neither in the directory nor named by the user.
func (c *comparison) reportAddedMembers(peers []peer) {
	for _, p := range peers {
		isCopied := slices.ContainsFunc(c.dir.Hosts, func(h layout.DirectoryHost) bool { return h.HasEtcd && p.is(h.Member) })
		isRead := slices.ContainsFunc(c.members, func(n *node) bool { return p.is(n.member) })
		switch {
		case p.Name == "":
			c.differ(Finding{Text: "a member was added at " + p.String() + ", and has not started"}, "start the new member, or remove it from etcd")
		case !isCopied && !isRead:
			text := fmt.Sprintf("the member %s was added at %s", p.Name, strings.Join(p.PeerURLs, ","))
			c.differ(Finding{Text: text}, "to copy a new member, name its node: add `--update [USER@]HOST`")
		}
	}
}

// addHost copies a node that the directory lacks.
func (c *comparison) addHost(n *node) {
	text := "this node is not in the directory"
	if n.hasEtcd() {
		text = "the member " + n.member.Name + " was added"
	}
	if c.decide(byNode, Finding{Host: n.hostname, Text: text}) != takeNode {
		return
	}

	entry := n.entry(c.nodes)
	entry.System = system{}
	c.update.set(entry, "hosts", n.hostname)
	inherited := statedFacts(c.dir, layout.DirectoryHost{Member: layout.Member{System: c.dir.System}})
	for _, f := range comparedFacts {
		now, isObserved := c.facts[n.hostname][f.key]
		isStated := inherited[f.key] != nil || f.key != toolsKey // without this key, a host gets all of etcd's programs
		if isObserved && !f.isGlobal && (!isStated || !slices.Equal(now.items, inherited[f.key])) {
			c.update.setFact(f, n.hostname, now.value)
		}
	}
	c.inheritGlobalFacts(n)
	hostComparison{all: c, node: n, next: c.update.baseline.Hosts[n.hostname]}.compareMember()
	for _, f := range n.survey.Files() {
		if !c.isStarterFile(n, f.Path) {
			c.copyFile(n, f, n.inspected(f.Path).suspect)
		}
	}
}

// inheritGlobalFacts gives a new node the baseline of an older member for the keys that apply to all hosts. With its own values,
// a difference from cluster.yaml would look like the user's edit.
func (c *comparison) inheritGlobalFacts(n *node) {
	at := slices.IndexFunc(c.members, func(m *node) bool { return m.copied.HasEtcd })
	if at < 0 {
		return
	}
	older := c.members[at].hostname
	hosts := c.update.baseline.Hosts
	h := hostComparison{all: c, node: n, base: hosts[older], next: hosts[n.hostname]}
	for _, f := range comparedFacts {
		now, isObserved := c.facts[n.hostname][f.key]
		if !f.isGlobal || !isObserved {
			continue
		}
		h.keepBaselineOf(f)
		if other, ok := c.facts[older][f.key]; ok && !slices.Equal(other.items, now.items) {
			c.differ(h.finding("%s differs from that of %s", f.noun, older), f.disagreementAdvice())
		}
	}
}

// removeHost removes a former member. That is a conflict if the user has edited or added one of its files or settings.
func (c *comparison) removeHost(h layout.DirectoryHost) {
	hostname := h.Member.Hostname
	base := c.base.Hosts[hostname]
	o := byNode
	for name, f := range h.Files {
		if !f.IsShared() && !base.Files[name].hasSum(splitLines(f.Content)) {
			o = byUnknown
		}
	}
	conflict := "its directory may have your own edits"
	if keys := c.ownSettings(h); len(keys) > 0 {
		own := fmt.Sprintf("you may have set %s under hosts.%s in %s", words.And(keys), hostname, settingsFile)
		if o == byUnknown {
			own += ", and " + conflict
		}
		conflict = own
		o = byUnknown
	}
	var irreplaceable []string // such as private keys, which are not in version control
	for _, omitted := range c.dir.Omitted {
		if strings.HasPrefix(omitted.Name+"/", hostname+"/") {
			irreplaceable = append(irreplaceable, omitted.Name)
		}
	}

	f := Finding{Host: hostname, Text: "the member " + h.Member.Name + " was removed"}
	if len(irreplaceable) > 0 {
		c.differ(f, "move "+words.And(irreplaceable)+" away, so that --update can remove the former member's directory")
	} else if o == byUnknown && c.options.Prefer != sideOfNodes {
		f.Text += " (conflict: " + conflict + ")"
		c.differ(f, "remove a former member's directory and settings with `--update --prefer nodes`, or set `etcd: false` for it in "+settingsFile)
	} else if c.decide(o, f) == takeNode {
		c.update.set("", "hosts", hostname)
		c.update.removed = append(c.update.removed, hostname)
		return
	}
	if base.exists() {
		c.update.baseline.Hosts[hostname] = base
	}
}

func (h hostComparison) isMember() bool { return slices.Contains(h.all.members, h.node) }

// compareRole reports a host without etcd that has become a member.
func (h hostComparison) compareRole() {
	if h.copied.HasEtcd || !h.isMember() {
		return
	}
	if h.all.decide(byNode, h.finding("the member %s was added", h.node.member.Name)) == takeNode {
		h.all.update.set("", "hosts", h.node.hostname, "etcd")
	}
}
