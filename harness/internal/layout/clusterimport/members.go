package clusterimport

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// peer is an entry of etcd's member list. A member that has never started has no name.
type peer struct {
	Name       string
	PeerURLs   []string
	ClientURLs []string
	IsLearner  bool
}

// findPeers asks etcd for its members, because kubeadm's manifests name only those that joined earlier.
func (n *node) findPeers() {
	var list struct{ Members []peer }
	_ = json.Unmarshal([]byte(n.askEtcd(askMembers, askMembersTLS)), &list) // on error, the list stays empty
	n.peers = list.Members
	if len(n.peers) == 0 {
		_ = json.Unmarshal([]byte(n.askPeerPort()), &n.peers)
	}
}

// askPeerPort returns the member list that etcd serves to its peers, or "". It needs neither the gateway nor a login: see
// peerMembersHandler in etcd's server/etcdserver/api/etcdhttp/peer.go.
func (n *node) askPeerPort() string {
	u, err := url.Parse(n.member.PeerURL)
	if err != nil || u.Host == "" {
		return ""
	}
	if u.Scheme == "http" {
		return n.shell.ask(askPeers, "http://"+u.Host)
	}
	own := n.member.TLS
	ca := cmp.Or(own.CA, own.PeerCert)
	for _, flag := range n.member.Flags {
		if file, ok := strings.CutPrefix(flag, "peer-trusted-ca-file="); ok && n.member.Container == nil { // a container has other paths
			ca = file
		}
	}
	return n.shell.ask(askPeersTLS, ca, own.PeerCert, own.PeerKey, "https://"+u.Host)
}

// missingMembers returns the names of the members that etcd has listed, and that were not imported.
func missingMembers(members []*node) []string {
	var listed []string
	for _, n := range members {
		for _, p := range n.peers {
			listed = append(listed, p.Name)
		}
	}
	return slices.DeleteFunc(slices.Compact(slices.Sorted(slices.Values(listed))), func(name string) bool {
		return name == "" || slices.ContainsFunc(members, func(n *node) bool { return n.member.Name == name })
	})
}

func hasMemberList(members []*node) bool {
	return slices.ContainsFunc(members, func(n *node) bool { return len(n.peers) > 0 })
}

// requireAll returns an error if a member was not imported, or if neither etcd nor its files provide a complete member list to
// check against.
func requireAll(members []*node) error {
	const advice = "specify the host of every member, because a recovery that misses a member can split the cluster"
	if missing := missingMembers(members); len(missing) > 0 {
		return hint.Add(fmt.Errorf("etcd's members also include %s, so nothing was written", words.And(missing)), advice)
	}
	if members[0].etcd.manifest != "" && !hasMemberList(members) {
		err := errors.New("etcd did not list its members, and a static Pod's list may be incomplete, so nothing was written")
		return hint.Add(err, "compare your hosts with `etcdctl member list`, then use `firedrill cluster import`, which skips this check")
	}
	return nil
}

// missingMembersWarning returns a line about the members that were not imported, or "".
func missingMembersWarning(members []*node) string {
	if !hasMemberList(members) {
		return "etcd did not list its members, so check that you specified every member's host.\n"
	}
	missing := missingMembers(members)
	if len(missing) == 0 {
		return ""
	}
	return "WARNING: etcd's members also include " + words.And(missing) + ". Import again with all hosts, or your drills will have too few members.\n"
}
