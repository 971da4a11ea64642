package clusterimport

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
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

// findPeers asks etcd for its members, because kubeadm's manifests name only those that joined earlier. The peer port needs
// neither the gateway nor a login: see peerMembersHandler in etcd's server/etcdserver/api/etcdhttp/peer.go.
func (n *node) findPeers() {
	var list struct{ Members []peer }
	response, ofClientPort := n.send(askMembers, n.clientPort(n.operator))
	if json.Unmarshal([]byte(response), &list) == nil && len(list.Members) > 0 {
		n.peers = list.Members
		return
	}
	ofClientPort = orUnexpected(ofClientPort, response)

	response, ofPeerPort := n.send(askPeers, n.peerPort())
	if json.Unmarshal([]byte(response), &n.peers) != nil || len(n.peers) == 0 {
		n.peers = nil
		n.peersError = fmt.Errorf("on the client port: %w; on the peer port: %w", ofClientPort, orUnexpected(ofPeerPort, response))
	}
}

// peerPort returns the connection of a peer to the node's etcd.
func (n *node) peerPort() connection {
	own := n.member.TLS
	files := harness.TLSFiles{CA: cmp.Or(own.CA, own.PeerCert), ClientCert: own.PeerCert, ClientKey: own.PeerKey}
	if config := etcdconfig.Of(n.member.Flags); n.member.Container == nil { // a container has other paths
		files.CA = cmp.Or(config.Get("peer-trusted-ca-file"), files.CA)
		files.ClientCert = cmp.Or(config.Get("peer-client-cert-file"), files.ClientCert)
		files.ClientKey = cmp.Or(config.Get("peer-client-key-file"), files.ClientKey)
	}
	return connection{url: n.member.PeerURL, files: files}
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
		err := fmt.Errorf("etcd did not list its members, and a static Pod's list may be incomplete, so nothing was written (%s, %w)",
			members[0].hostname, members[0].peersError)
		return hint.Add(err, "compare your hosts with `etcdctl member list`, then use `firedrill cluster import`, which skips this check")
	}
	return nil
}

// missingMembersWarning returns a line about the members that were not imported, or "".
func missingMembersWarning(members []*node) string {
	if !hasMemberList(members) {
		return fmt.Sprintf("etcd did not list its members, so check that you specified every member's host (%s, %v).\n",
			members[0].hostname, members[0].peersError)
	}
	missing := missingMembers(members)
	if len(missing) == 0 {
		return ""
	}
	return "WARNING: etcd's members also include " + words.And(missing) + ". Import again with all hosts, or your drills will have too few members.\n"
}
