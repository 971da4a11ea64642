package check

import (
	"fmt"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
)

// WipedMembersReplaced fails if a member lost its data, and rejoined the same cluster under its old ID. Such a member has
// forgotten its votes and the entries that it acknowledged. It can start only if the leader knows nothing about its log, and
// otherwise panics (commitTo in raft's log.go).
type WipedMembersReplaced struct{ none }

// Name returns "wiped-members-replaced".
func (WipedMembersReplaced) Name() string { return "wiped-members-replaced" }

// Claim returns the statement that is true if the check passes.
func (WipedMembersReplaced) Claim() string {
	return "no member that lost its data votes under its old ID"
}

// Judge compares the IDs of the members that started without their own data with those before the fault.
func (WipedMembersReplaced) Judge(ev *harness.Evidence) harness.Result {
	if len(ev.Before) == 0 || len(ev.After) == 0 {
		return notSeen("the members were not queried both before and after the recovery")
	}
	goesOn := slices.ContainsFunc(ev.After, func(v harness.MemberView) bool { return keptItsLog(ev, v) })
	if _, replaced := ev.At(harness.HistoryReplaced); replaced && !goesOn {
		return held("the cluster was restored or recreated, so earlier Raft votes no longer matter")
	}

	wiped := slices.DeleteFunc(slices.Clone(ev.Hosts), func(host string) bool { return !startedWithoutOwnData(ev, host) })
	if len(wiped) == 0 {
		return held("no member started without its data")
	}

	var wrong []string
	views, missing := finalViews(ev, wiped)
	for _, v := range views {
		hadID := func(old harness.MemberView) bool { return old.Error == "" && old.MemberID == v.MemberID }
		if slices.ContainsFunc(ev.Before, hadID) {
			wrong = append(wrong, fmt.Sprintf("the member on %s lost its data, and votes under its old ID %x", v.Host, v.MemberID))
		}
		if was, _ := viewOf(ev.Before, v.Host); was.Error != "" {
			missing = append(missing, "the member on "+v.Host+" was not observed before the fault")
		}
	}
	return conclude(wrong, missing, "each member that started without its data has a new ID")
}

// keptItsLog reports whether a member serves from its own log without a forced start. Empty members that bootstrap a cluster
// next to such a member get their old IDs, and join its history.
func keptItsLog(ev *harness.Evidence, v harness.MemberView) bool {
	return v.Serves && !slices.ContainsFunc(ev.Starts, func(s harness.HostStart) bool {
		mayHaveOtherLog := s.EtcdStart == nil || s.Forced || s.Data != harness.OwnData
		return s.Host == v.Host && s.At > ev.Marks[harness.Struck] && mayHaveOtherLog
	})
}

// startedWithoutOwnData reports whether a host's member began on an empty disk after the fault, or on other data after the
// fault had destroyed its own. Data that was only moved away and back does not count.
func startedWithoutOwnData(ev *harness.Evidence, host string) bool {
	_, destroyed := ev.Gone[host]
	destroyed = destroyed || slices.ContainsFunc(ev.Faults, func(f harness.FaultRecord) bool { return f.LogRemoved && slices.Contains(f.Hosts, host) })
	for _, s := range slices.Backward(ev.Starts) {
		isStartAfterStrike := isSupervisedOn(s, host) && s.At > ev.Marks[harness.Struck]
		if isStartAfterStrike && (s.Data == harness.NoData || s.Data == harness.OtherData) {
			return s.Data == harness.NoData || destroyed
		}
	}
	return false
}
