package harness

import (
	"context"
	"fmt"
	"time"
)

// TrialSpec identifies a post-recovery test by its name and optional host.
type TrialSpec struct {
	Name string `json:"name"` // "kill-one-member", "restart-every-host", "restart-member", "power-on-the-dead"
	Host string `json:"host,omitempty"`
}

func (t TrialSpec) String() string {
	if t.Host == "" {
		return t.Name
	}
	return t.Name + "(" + t.Host + ")"
}

// Trial is a post-recovery test, such as a restart of every host. It runs after the rest of the evidence was collected, and
// produces its own record.
type Trial interface {
	fmt.Stringer
	Spec() TrialSpec
	// Try runs the test, and records how etcd behaved. An error means that firedrill could not run the test.
	Try(ctx context.Context, r Recovered) (TrialRecord, error)
}

// Recovered is the recovered cluster as a post-recovery test sees it.
type Recovered interface {
	// Select resolves a selector against the recovered cluster's hosts.
	Select(ctx context.Context, who Selector) ([]Host, error)
	// Dead returns the hosts that are off, with their old disks, and that are not part of the cluster.
	Dead(ctx context.Context) []Host
	// Lead makes the member on a host the leader.
	Lead(ctx context.Context, host string) error
	// Write writes n keys through a new client of the given hosts. The argument below names their key prefix. It returns how
	// many writes were acknowledged before ctx ended.
	Write(ctx context.Context, below string, n int, hosts []string) (acked int, err error)
	// Read counts the keys under the same prefix as Write, with a linearizable read through a new client of the given hosts.
	Read(ctx context.Context, below string, hosts []string) (found int, err error)
	// Members asks every host of the cluster that is up for its own view.
	Members(ctx context.Context) []MemberView
	// Look queries each host for its view once. Unlike Members, it does not retry after a timeout, because lost hosts may never
	// respond.
	Look(ctx context.Context, hosts []Host) []MemberView
	// ExtraTime is how much longer than usual the members may need, because of their settings or the size of their data.
	ExtraTime() time.Duration
	// NeedsManualStart reports whether an operator has always had to start etcd on a host after a reboot.
	NeedsManualStart(host string) bool
}

// TrialRecord is the evidence of one post-recovery test.
type TrialRecord struct {
	Spec   TrialSpec     `json:"spec"`
	Ran    bool          `json:"ran"`              // false: it could not be tried, Reason says why
	Reason string        `json:"reason,omitempty"` // why the test did not run
	Begun  time.Duration `json:"begun_ns"`         // time since the start of the drill
	Took   time.Duration `json:"took_ns"`          //
	Struck []string      `json:"struck,omitempty"` // hosts it acted on
	Sent   int           `json:"sent"`             // writes sent afterwards
	Acked  int           `json:"acked"`            // of these, acknowledged
	Read   bool          `json:"read"`             // they were read back
	Found  int           `json:"found"`            // keys that were found then
	Told   []MemberView  `json:"told,omitempty"`   // members as each host lists them afterwards
	Notes  []string      `json:"notes,omitempty"`  // remarks, for display
	Exits  []HostExit    `json:"exits,omitempty"`  // unexpected exits of the recovered cluster's etcd processes during the test
	Return *Return       `json:"return,omitempty"` // set only by power-on-the-dead
	// PendingFor is how long the test was prepared to wait, if it ended without a response although no etcd had failed. More time
	// might then have helped. It is 0 otherwise, and in evidence of older versions.
	PendingFor time.Duration `json:"pending_for_ns,omitempty"`
	// Through are the hosts that writes were sent to, if clients do not know all.
	Through []string `json:"through,omitempty"`
	// Restarts lists the power cycles in order. HashesBefore and HashesAfter hold each member's hash at one revision. All three
	// are set only by restart-every-host.
	Restarts     []Restart    `json:"restarts,omitempty"`
	HashesBefore []MemberHash `json:"hashes_before,omitempty"`
	HashesAfter  []MemberHash `json:"hashes_after,omitempty"`
}

// Restart is one or more hosts that were powered off and on at once.
type Restart struct {
	Hosts []string      `json:"hosts"`
	Took  time.Duration `json:"took_ns"` // until all members were as before, or the wait ended
	// Differs describes the difference that remained at the end, "" if there is none.
	Differs string `json:"differs,omitempty"`
}

// Return records the events after the lost hosts were powered on again with their old disks.
type Return struct {
	Before  []MemberView  `json:"before"`     // the recovered members' views before the lost hosts returned
	Watched time.Duration `json:"watched_ns"` // how long the hosts were observed after power-on
	Dead    []DeadHost    `json:"dead"`
	// Followed are members of the recovered cluster that followed a leader which they did not list before.
	Followed []Following `json:"followed,omitempty"`
	Sent     int         `json:"sent"`   // writes sent only through the lost hosts, once any of them served requests
	Acked    int         `json:"acked"`  // of these, acknowledged
	Found    int         `json:"found"`  // keys that were read back through the lost hosts
	Copies   []Copy      `json:"copies"` // the writes that each member of the recovered cluster holds
}

// DeadHost is a lost host after it was powered on.
type DeadHost struct {
	Host   string     `json:"host"`
	Starts int        `json:"starts"` // how often etcd started after power-on
	Exits  int        `json:"exits"`  // how often etcd exited after power-on
	Last   *EtcdExit  `json:"last_exit,omitempty"`
	Served bool       `json:"served"` // it answered a linearizable read at some time
	View   MemberView `json:"view"`   // the member's last observed view
}

// Following is a member that follows a leader.
type Following struct {
	Host   string `json:"host"`
	Leader uint64 `json:"leader,string"`
	Term   uint64 `json:"term"`
}

// Copy is how many of a post-recovery test's writes one member holds, by a linearizable read.
type Copy struct {
	Host    string `json:"host"`
	Error   string `json:"error,omitempty"` // it could not be read
	Found   int    `json:"found"`           // keys put through the recovered cluster
	Foreign int    `json:"foreign"`         // keys put through the lost hosts
}

// HostExit is an etcd process that ended on a host.
type HostExit struct {
	Host string        `json:"host"`
	At   time.Duration `json:"at_ns"`
	EtcdExit
}
