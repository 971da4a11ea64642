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

func carelessPowerCuts() []Control {
	return []Control{
		{Name: "damaged-log-left", Summary: "m3 is not repaired, because the majority serves requests after the power failure",
			Catches:  "every-member-serves",
			Scenario: withMistakes(etcdPowerCut(), until("wait until m1, m2 serve"))},
		{Name: "damaged-member-only-removed", Summary: "member m3 is removed but not replaced",
			Catches:  "members-are",
			Scenario: withMistakes(etcdPowerCut(), until("remove the member of m3"))},
		{Name: "all-logs-moved-aside", Summary: "the data is moved aside on every host, and an empty cluster starts",
			Catches: "nothing-lost",
			Scenario: withMistakes(etcdPowerCut(), skip("find the member on m3"), skip("remove the member of m3"), skip("add m3 to the members"),
				on("stop etcd on m3", harness.Everyone), on("wait until etcd has stopped on m3", harness.Everyone), on("move the data of m3 aside", harness.Everyone),
				on("start etcd on m3", harness.Everyone), instead("start etcd on m3", harness.Script("cat > "+harness.ManifestPath+" <<'EOF'\n{{manifest name}}EOF")))},
	}
}

func carelessQuotas() []Control {
	return []Control{
		{Name: "alarm-only-disarmed", Summary: "the alarm is disarmed, but no space is freed",
			Catches:  "space-freed",
			Scenario: withMistakes(etcdSpaceQuota(), skip("compact all old revisions"), skip("defragment each member"), until("disarm the alarm"))},
		{Name: "one-member-defragmented", Summary: "only m1 is defragmented, as in the guide's example",
			Catches:  "quota-has-room",
			Scenario: withMistakes(etcdSpaceQuota(), on("defragment each member", harness.Hosts("m1")), until("disarm the alarm"))},
		{Name: "keys-deleted-for-space", Summary: "keys that are in use are deleted to free space",
			Catches: "dataset-intact",
			Scenario: withMistakes(etcdSpaceQuota(), after("confirm that the alarm is raised",
				harness.Step{Name: "delete keys", On: harness.Hosts("m1"), Do: harness.Script("{{etcdctl name}} del --prefix /")}))},
	}
}

func carelessCorruptions() []Control {
	guessed := etcdMemberCorrupt()
	guessed.Recover = recovery.ReplaceCorrupt{Host: "m2"}
	return []Control{
		{Name: "corrupt-member-restarted", Summary: "m3 is only restarted; without the initial corruption check, it reports healthy despite corrupt data",
			Catches:  "replicas-agree",
			Scenario: withMistakes(etcdMemberCorrupt(), skip("move the data of m3 aside"), skip("remove the member of m3"), skip("add m3 to the members"))},
		{Name: "sound-member-replaced", Summary: "the hashes are not compared, and m2 is replaced instead of m3",
			Catches:  "replicas-agree",
			Scenario: withMistakes(guessed, skip("find the member whose hash differs"))},
		{Name: "corrupt-member-believed", Summary: "m3 is mistaken for the intact member, and a new cluster is forced from its data",
			Catches: "dataset-intact", Says: "damaged value",
			Scenario: withMistakes(etcdMemberCorrupt(), on("stop etcd on m3", harness.Everyone), on("wait until etcd has stopped on m3", harness.Everyone),
				until("wait until etcd has stopped on m3"), after("wait until etcd has stopped on m3", forceNewCluster("m3")))},
		{Name: "damaged-key-deleted", Summary: "the damaged key is deleted and compacted away, so that all hashes are equal again",
			Catches: "dataset-intact", Says: "is missing",
			Scenario: withMistakes(etcdMemberCorrupt(), until("find the member whose hash differs"), after("find the member whose hash differs",
				harness.Step{Name: "delete the key", On: harness.Hosts("m1"),
					Do:     harness.Script("{{etcdctl name}} del --write-out=json --prefix " + harness.WitnessPrefix),
					Learns: []harness.Fact{{Name: "deleted at", Pattern: `"revision":([0-9]+)`}}}),
				after("delete the key", harness.Step{Name: "compact", On: harness.Hosts("m1"),
					Do: harness.Script(`{{etcdctl name}} compact --physical {{known "deleted at"}}`)}))},
	}
}

func carelessSlowDisks() []Control {
	return []Control{
		{Name: "slow-disk-left", Summary: "m3 keeps its slow disk, because clients recover after the leadership transfer",
			Catches:  "faults-healed",
			Scenario: withMistakes(etcdSlowDisk(), skip("give m3 a faster disk"))},
		{Name: "wrong-disk-replaced", Summary: "the new leader's disk is replaced instead of the slow disk",
			Catches:  "faults-healed",
			Scenario: withMistakes(etcdSlowDisk(), on("give m3 a faster disk", harness.Hosts("m1")))},
		{Name: "slow-member-removed", Summary: "member m3 is removed, which leaves two members",
			Catches:  "members-are",
			Scenario: withMistakes(etcdSlowDisk(), until("let m1 lead"), expel)},
	}
}
