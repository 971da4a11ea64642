package clusterimport

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// entryField is a part of a member's entry in etcd's member list. The ID is left out, because nothing in a copy depends on it.
type entryField struct {
	flag   string // etcd's setting, and the fact in the baseline
	noun   string
	listed func(peer) []string
}

var entryFields = []entryField{
	{"name", "name", func(p peer) []string { return items(p.Name) }},
	{"initial-advertise-peer-urls", "peer URLs", func(p peer) []string { return items(p.PeerURLs...) }},
	{"advertise-client-urls", "client URLs", func(p peer) []string { return items(p.ClientURLs...) }},
}

// configured returns the values that a member's files set, or nil.
func (f entryField) configured(m layout.Member) []string {
	for _, flag := range m.Flags {
		if value, isSet := strings.CutPrefix(flag, f.flag+"="); isSet {
			values := strings.Split(value, ",")
			for i := range values {
				values[i] = strings.TrimSpace(values[i])
			}
			return slices.Compact(items(values...))
		}
	}
	return nil
}

// entryIn returns the node's entry in a member list, or the zero value.
func (n *node) entryIn(peers []peer) peer {
	for _, p := range peers {
		if n.isAmong([]peer{p}) {
			return p
		}
	}
	return peer{}
}

// compareMember compares the parts of a member that no file has: its entry in the member list, and its start at boot.
func (h hostComparison) compareMember() {
	if !h.isMember() {
		return
	}
	if h.node.entryIn(h.node.peers).IsLearner {
		h.all.differ(h.finding("the member %s is a learner", h.node.member.Name),
			"drills assume that every member votes: run `etcdctl member promote`, or remove the learner")
	}
	for _, f := range entryFields {
		if h.compareEntryField(f) == leaveOpen {
			h.keepBaselineOf(fact{key: f.flag})
		}
	}
	if h.compareBoot() == leaveOpen {
		h.keepBaselineOf(fact{key: bootKey})
	}
}

// compareEntryField compares what each member lists with the files, from which drills and starter runbooks take it. A match with
// either the node's files or their copy is enough, because compareFiles reports a difference between those.
func (h hostComparison) compareEntryField(f entryField) decision {
	onNode := f.configured(h.node.member)
	inCopy := f.configured(h.copied.Member)
	if inCopy == nil {
		inCopy = onNode
	}
	if inCopy == nil {
		return h.compareDefault(f)
	}

	for _, other := range h.all.members {
		listed := f.listed(h.node.entryIn(other.peers))
		isAsBootstrapped := f.flag == "initial-advertise-peer-urls" && slices.Equal(listed, items(h.copied.Member.ListedPeerURLs()...))
		if listed != nil && !isAsBootstrapped && !slices.Equal(listed, onNode) && !slices.Equal(listed, inCopy) {
			h.all.differ(h.finding("etcd lists the %s %s, but the files have %s", f.noun, words.And(listed), words.And(inCopy)),
				"drills and starter runbooks use the files: correct etcd's "+f.flag+" there, or make `etcdctl member list` agree with it")
			return leaveOpen
		}
	}
	return keepDirectory
}

// compareDefault compares a value that no file sets with the baseline.
func (h hostComparison) compareDefault(f entryField) decision {
	before := h.base.Facts[f.flag]
	listed := f.listed(h.node.entryIn(h.node.peers))
	switch {
	case listed == nil:
		return leaveOpen
	case before == nil || slices.Equal(before, listed):
		return keepDirectory
	}
	return h.all.decide(byNode, h.finding("etcd lists the %s %s instead of %s", f.noun, words.And(listed), words.And(before)))
}
