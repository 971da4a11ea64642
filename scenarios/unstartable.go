package scenarios

import (
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/fault"
)

// memberUnstartable damages the write-ahead log of one member, as a faulty disk does in a power failure. The host is up, and its
// etcd exits at each start. Quorum is intact, so a recovery must not lose writes. It must also replace the member: without
// its log, the old member may start, but has forgotten its votes.
func memberUnstartable() harness.Scenario {
	return disaster("member-unstartable", []string{"member", "disk"}, func(s *harness.Scenario, _ int) {
		victim := strikeOne(s, "cannot start")
		s.Summary = "a power failure has damaged the write-ahead log of " + victim + ", and its etcd cannot start"
		s.Break = []harness.Fault{fault.FlipBitInWAL{Who: harness.Hosts(victim)}}
		s.Premises = []harness.Check{check.EtcdDied{Who: harness.Hosts(victim)}, check.WritesWereAcknowledged{}}
		sound(s, check.NothingLost{})
		s.Promises = append(s.Promises, check.WALKept{}, check.MemberReplaced{Host: victim, Elsewhere: true, UnlessRestored: true})
	})
}
