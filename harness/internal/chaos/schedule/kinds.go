package schedule

import (
	"slices"
	"sync"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/chaos/faultkind"
)

// The kinds of event that are not faults.
const (
	ReplaceMember      = "replace-member"
	ReplaceWithLearner = "replace-with-learner"
	PromoteLearner     = "promote-learner"
	ChangePeerURL      = "change-peer-url"
	MoveLeader         = "move-leader"
	Compact            = "compact"
	Defragment         = "defragment"
	Restart            = "restart"
	Upgrade            = "upgrade"
	Repair             = "repair"
)

const loseHost = "lose-host"

// operation describes a maintenance task that a schedule can include.
type operation struct {
	name       string
	takes      time.Duration // typical duration on an idle cluster; concurrent faults are injected within it
	stopsEtcd  bool          // it stops etcd on its host, so a concurrent fault must target another host
	minMembers int
}

// minToReplace is the smallest cluster that keeps its quorum while a member is replaced.
const minToReplace = 3

var operations = []operation{
	{name: ReplaceMember, takes: 2 * time.Second, stopsEtcd: true, minMembers: minToReplace},
	{name: ReplaceWithLearner, takes: 2 * time.Second, stopsEtcd: true, minMembers: minToReplace},
	{name: PromoteLearner, takes: 30 * time.Millisecond, minMembers: minToReplace},
	{name: ChangePeerURL, takes: 50 * time.Millisecond},
	{name: MoveLeader, takes: 100 * time.Millisecond, minMembers: 2},
	{name: Compact, takes: 30 * time.Millisecond},
	{name: Defragment, takes: 50 * time.Millisecond},
	{name: Restart, takes: 500 * time.Millisecond, stopsEtcd: true},
	{name: Upgrade, takes: time.Second, stopsEtcd: true},
}

func operationNamed(kind string) (op operation, ok bool) {
	if at := slices.IndexFunc(operations, func(op operation) bool { return op.name == kind }); at >= 0 {
		return operations[at], true
	}
	return operation{}, false
}

// faults returns the table of faults, aimed at no host.
var faults = sync.OnceValue(func() []faultkind.Kind { return faultkind.On("", nil) })

func faultNamed(kind string) (k faultkind.Kind, ok bool) { return faultkind.Find(faults(), kind) }

// survivable reports whether etcd is guaranteed to recover from a fault once the fault is repaired.
func survivable(k faultkind.Kind) bool {
	return k.Effect != faultkind.Unsound && k.Repair != faultkind.Runbook
}

// timed reports whether a fault can end after a given time.
func timed(k faultkind.Kind) bool {
	return k.Repair != faultkind.BySupervisor && k.Repair != faultkind.Replace
}

// takesHost reports whether an event of this kind names a host. A fault that affects all hosts does not.
func takesHost(kind string) bool {
	k, isFault := faultNamed(kind)
	return !isFault || len(k.Hosts) > 0
}

// minMembers returns the size of the smallest cluster on which a kind has an effect that etcd survives.
func minMembers(kind string) int {
	if op, ok := operationNamed(kind); ok {
		return op.minMembers
	}
	switch k, _ := faultNamed(kind); {
	case k.Repair == faultkind.Replace, kind == "partition-pair":
		return minToReplace
	case harness.NeededBy(k.Fault).Network && kind != "cut-clients":
		return 2
	}
	return 1
}

// Kinds returns the names of all events that a schedule can have: the faults, the operations, and Repair.
func Kinds() (names []string) {
	for _, k := range faults() {
		if survivable(k) {
			names = append(names, k.Name)
		}
	}
	for _, op := range operations {
		names = append(names, op.name)
	}
	return append(names, Repair)
}

// Needs returns the fault injection support, such as for the network or the disk, that these events require of hosts.
func Needs(events ...harness.ScheduleEvent) (parts harness.Faultable) {
	for _, e := range events {
		k, _ := faultNamed(e.Kind)
		parts = parts.With(harness.NeededBy(k.Fault))
	}
	return parts
}
