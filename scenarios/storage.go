package scenarios

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/fault"
	"github.com/etcd-firedrill/firedrill/recovery"
)

// etcdPowerCut cuts the power to all hosts at once, which discards unsynced data. m3's write-ahead log is corrupt afterwards, so
// the other members' logs must contain every acknowledged write.
func etcdPowerCut() harness.Scenario {
	return harness.Scenario{
		Name:           "etcd-power-cut",
		Source:         recovery.FailureModes("majority failure"),
		Summary:        "all hosts lose power, and one member's write-ahead log is corrupt; power the hosts on, and replace that member",
		Labels:         []string{"etcd", "disk", "member"},
		Given:          harness.ClusterSpec{Members: 3},
		Under:          harness.KubernetesTraffic,
		Break:          []harness.Fault{fault.MoveLeader{To: "m1"}, fault.FlipBitInWAL{Who: harness.Hosts("m3")}, fault.CutPower{Who: harness.Everyone}},
		OldHostsReturn: true,
		Premises:       []harness.Check{check.HostsWereOff{Who: harness.Everyone}, check.EtcdDied{Who: harness.Hosts("m3")}, check.WritesWereAcknowledged{}},
		Recover:        recovery.AfterPowerCut{Damaged: "m3"},
		Promises:       nothingLost(),
		Hazards:        []harness.Check{check.LeaseTermsKept{}},
		StandIns:       []string{"a disk that corrupts synced data in a power failure: simulated by flipping a bit on a follower just before"},
		Within:         60 * time.Second,
	}
}

// etcdSpaceQuota fills the database with old revisions, so the cluster accepts only reads and deletes.
func etcdSpaceQuota() harness.Scenario {
	return harness.Scenario{
		Name:     "etcd-space-quota",
		Source:   recovery.SpaceQuota,
		Summary:  "the database exceeds its quota; compact, defragment, disarm the alarm",
		Labels:   []string{"etcd", "disk"},
		Given:    harness.ClusterSpec{Members: 3, Room: 16 << 20},
		Under:    harness.KubernetesTraffic,
		Break:    []harness.Fault{fault.ExceedQuota{Through: harness.Hosts("m1")}},
		Premises: []harness.Check{check.WritesSuffered{}, check.WritesWereAcknowledged{}},
		Recover:  recovery.FreeSpace{},
		Promises: append(nothingLost(), check.SpaceFreed{}),
		Sized:    adjustForSmallCluster,
		Hazards:  []harness.Check{check.LeaseTermsKept{}},
		StandIns: []string{"the final test write: replaced by etcdctl endpoint health and the clients' own writes"},
		Within:   60 * time.Second,
	}
}

// noInitialCheck says that members start without etcd's initial check for corruption, although these distributions enable it.
func noInitialCheck(distributions string) string {
	return "the initial corruption check, enabled in " + distributions + ": it stops a member whose data differs from its peers' at startup. " +
		"Enable it with --etcd-arg: --feature-gates=InitialCorruptCheck=true for etcd 3.6 or later, otherwise --experimental-initial-corrupt-check"
}

// etcdMemberCorrupt corrupts the data of one member, which keeps serving requests.
func etcdMemberCorrupt() harness.Scenario {
	return harness.Scenario{
		Name:     "etcd-member-corrupt",
		Source:   recovery.CorruptMember,
		Summary:  "a bit flips in one member's database; find the member by comparing hashes, and replace it",
		Labels:   []string{"etcd", "disk", "member"},
		Given:    harness.ClusterSpec{Members: 3},
		Under:    harness.KubernetesTraffic,
		Break:    []harness.Fault{fault.FlipBitInDatabase{Who: harness.Hosts("m3")}},
		Premises: []harness.Check{check.WritesWereAcknowledged{}},
		Recover:  recovery.ReplaceCorrupt{Host: "m3"},
		Promises: nothingLost(),
		Hazards:  []harness.Check{check.LeaseTermsKept{}},
		LeftOut:  []string{"disarming the CORRUPT alarm: etcd raises it only if a periodic check is enabled", noInitialCheck("K3s and OpenShift")},
		Within:   60 * time.Second,
	}
}

// etcdSlowDisk slows the leader's disk enough to delay every client, but not enough to trigger an election.
func etcdSlowDisk() harness.Scenario {
	return harness.Scenario{
		Name:     "etcd-slow-disk",
		Source:   recovery.SlowDisk,
		Summary:  "fsync takes 300 ms on the leader; transfer leadership, and replace the slow disk",
		Labels:   []string{"etcd", "disk"},
		Given:    harness.ClusterSpec{Members: 3},
		Under:    harness.KubernetesTraffic,
		Break:    []harness.Fault{fault.MoveLeader{To: "m3"}, fault.SlowSync{Who: harness.Hosts("m3"), By: 300 * time.Millisecond}},
		Premises: []harness.Check{check.WritesSuffered{}, check.WritesWereAcknowledged{}},
		Recover:  recovery.FasterDisk{Leader: "m3"},
		Promises: append(nothingLost(), check.FaultsHealed{}),
		Hazards:  []harness.Check{check.LeaseTermsKept{}},
		StandIns: []string{"installing a faster or dedicated disk: replaced by firedrill host heal"},
		Within:   60 * time.Second,
	}
}
