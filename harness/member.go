package harness

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// MemberView is one member's view of itself and its cluster.
type MemberView struct {
	Host       string   `json:"host"`
	Error      string   `json:"error,omitempty"` // why the query failed; the remaining fields are then unset
	ClusterID  uint64   `json:"cluster_id,string"`
	MemberID   uint64   `json:"member_id,string"`
	Leader     uint64   `json:"leader,string"` // 0 if the member has no leader
	Term       uint64   `json:"term"`
	Revision   int64    `json:"revision"`
	Version    string   `json:"version"`
	Members    []Member `json:"members"` // its own member list, read serializably
	Alarms     []string `json:"alarms"`  // "NOSPACE of <member ID>"
	Serves     bool     `json:"serves"`  // answered a linearizable read
	ServeError string   `json:"serve_error,omitempty"`
	// TimedOut is true if Error or ServeError is a timeout, although the member was asked repeatedly. It is set only in
	// evidence, and absent in evidence of older versions.
	TimedOut bool `json:"timed_out,omitempty"`

	DBSize  int64 `json:"db_size,omitempty"`   // bytes of the database file
	DBInUse int64 `json:"db_in_use,omitempty"` // DBSize without free pages
	Quota   int64 `json:"quota,omitempty"`     // the limit for DBSize; etcd 3.5 does not report it
}

// Membership prints the members and the cluster ID that the host reports, in order.
func (v MemberView) Membership() string {
	list := make([]string, 0, len(v.Members))
	for _, m := range v.Members {
		text := fmt.Sprintf("%s (%016x)", m.Name, m.ID)
		if m.Learner {
			text += " as a learner"
		}
		list = append(list, text)
	}
	slices.Sort(list)
	return fmt.Sprintf("%s in cluster %x", strings.Join(list, ", "), v.ClusterID)
}

// Lists reports whether the host lists a member with this ID.
func (v MemberView) Lists(id uint64) bool {
	return slices.ContainsFunc(v.Members, func(m Member) bool { return m.ID == id })
}

// Member is one entry of a member list. Name is empty if the member never started.
type Member struct {
	ID       uint64   `json:"id,string"`
	Name     string   `json:"name"`
	PeerURLs []string `json:"peer_urls"`
	Learner  bool     `json:"learner"`
	// ClientURLs are the URLs that it advertises to clients. Absent in evidence of older versions.
	ClientURLs []string `json:"client_urls,omitempty"`
}

// Peering has the facts that the last etcd of a host logged about its peers. A member that never had a quorum answers no
// request, so only its log has them.
type Peering struct {
	Host string   `json:"host"`
	URLs []string `json:"urls,omitempty"` // the peer URLs of the other members
	// OtherCluster is true if a peer had another cluster ID.
	OtherCluster bool `json:"other_cluster,omitempty"`
}

// MemberHash is a member's HashKV.
type MemberHash struct {
	Host            string `json:"host"`
	Error           string `json:"error,omitempty"`
	Revision        int64  `json:"revision"`                   // the requested revision
	Reached         int64  `json:"reached_revision,omitempty"` // with Error: the member's last revision, if it responded but never caught up
	CompactRevision int64  `json:"compact_revision"`
	Hash            uint32 `json:"hash"`
}

// Dataset summarises the keys outside the traffic's prefix: preloaded, or the user's own. Digest covers key, value and
// mod_revision of each, in byte order of the keys. Keys with a lease are left out, because they expire with it.
type Dataset struct {
	Keys    int64  `json:"keys"`
	Bytes   int64  `json:"bytes"`
	Digest  string `json:"digest"`            // hexadecimal
	Newest  string `json:"newest,omitempty"`  // the key that was changed last
	Damaged string `json:"damaged,omitempty"` // a key under WitnessPrefix that has a wrong value
	// Witnesses is the number of keys under WitnessPrefix.
	Witnesses int `json:"witnesses,omitempty"`
	// App is the keys under AppPrefix. The digest leaves them out, because a recovery may write them again.
	App AppState `json:"app,omitzero"`
	// Foreign describes the keys that undeclared programs on the user's hosts wrote, or is nil. The other fields exclude these
	// keys.
	Foreign *ForeignKeys `json:"foreign,omitempty"`
}

// WitnessPrefix is the prefix of the keys that a fault writes in order to corrupt them. The correct value of such a key is the
// rest of its name in upper case, so that searching the database file for the value does not match the name.
const WitnessPrefix = "/firedrill-witness/"

// LeaseView is one lease as the cluster reports it.
type LeaseView struct {
	ID        int64         `json:"id"`
	Granted   time.Duration `json:"granted_ns"`
	Remaining time.Duration `json:"remaining_ns"` // negative: expired or unknown to the cluster
	Keys      []string      `json:"keys"`         // attached, according to the lease
	Found     []string      `json:"found"`        // keys found that carry this lease
	Asked     time.Duration `json:"asked_ns"`     // when the request was sent
	At        time.Duration `json:"at_ns"`        // when it was answered
	// Unrenewed is true if no client renews it, so its remaining time shows whether the recovery changed it. Set before the
	// fault.
	Unrenewed bool `json:"unrenewed,omitempty"`
}
