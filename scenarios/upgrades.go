package scenarios

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/fault"
	"github.com/etcd-firedrill/firedrill/recovery"
)

// Upgrades returns the drills that change the version of etcd. They are apart from All because they need two versions
// on the hosts, which a user has to bring.
func Upgrades() []harness.Scenario {
	return []harness.Scenario{etcdUpgradeMemberLost(), etcdUpgradeQuorumLost(), etcdDowngrade()}
}

// etcdUpgradeMemberLost: one of three members was upgraded when the host of another is lost. It is replaced, and the
// upgrade goes on.
func etcdUpgradeMemberLost() harness.Scenario {
	return harness.Scenario{
		Name:        "etcd-upgrade-member-lost",
		Source:      harness.Source{Document: "etcd upgrade guide", Section: "upgrade procedure"},
		Summary:     "one of three hosts lost in the middle of a rolling upgrade; replace its member, and upgrade the rest",
		Labels:      []string{"etcd", "upgrade", "member", "host-loss"},
		Given:       harness.ClusterSpec{Members: 3},
		Under:       harness.KubernetesTraffic,
		TwoVersions: true,
		Break:       []harness.Fault{fault.UpgradeEtcd{Who: harness.Hosts("m1")}, fault.LoseHost{Who: harness.Hosts("m3")}},
		Premises:    []harness.Check{check.HostsWereLost{Who: harness.Hosts("m3")}, check.WritesWereAcknowledged{}},
		Recover:     recovery.UpgradeAfterLoss{Lost: "m3", Upgraded: []string{"m1"}},
		Promises:    replaced(),
		Hazards:     []harness.Check{check.LeaseTermsKept{}},
		LeftOut:     []string{"step 2, the snapshot before the upgrade: nothing is rolled back here"},
		Within:      2 * time.Minute,
	}
}

// etcdUpgradeQuorumLost: one of three members was upgraded when the hosts of both others are lost. The upgrade is given
// up: a snapshot is restored with the old etcd.
func etcdUpgradeQuorumLost() harness.Scenario {
	s := etcdSnapshotRestore()
	s.Name = "etcd-upgrade-quorum-lost"
	s.TwoVersions = true
	s.Sized = nil
	s.Source = harness.Source{Document: "etcd upgrade guide", Section: "rollback"}
	s.Summary = "two of three hosts lost in the middle of a rolling upgrade; go back to the old etcd, and restore a snapshot"
	s.Labels = []string{"etcd", "upgrade", "snapshot", "quorum-loss", "host-loss"}
	s.Break = append([]harness.Fault{fault.UpgradeEtcd{Who: harness.Hosts("m1")}}, s.Break...)
	s.Recover = recovery.UpgradeRollback{Survivor: "m1"}
	s.LeftOut = append(s.LeftOut, "step 2, the snapshot before the upgrade, which the guide rolls back to: the backup job's newest is restored, so fewer writes are lost")
	return s
}

// etcdDowngrade: every member was upgraded, and the cluster has to go back.
func etcdDowngrade() harness.Scenario {
	s := etcdUpgradeMemberLost()
	s.Name = "etcd-downgrade"
	s.Source = harness.Source{Document: "etcd downgrade guide", Section: "downgrade procedure"}
	s.Summary = "a completed rolling upgrade must be undone; downgrade the cluster to the old version"
	s.Labels = []string{"etcd", "upgrade"}
	s.Break = []harness.Fault{fault.UpgradeEtcd{Who: harness.Everyone}}
	s.Premises = []harness.Check{check.WritesWereAcknowledged{}}
	s.Recover = recovery.Downgrade{}
	s.LeftOut = []string{
		"step 2, asking the leader for the snapshot: the first member is asked",
		"step 5, downgrading the leader last: members go in the order of their names, which can cost more changes of leader",
	}
	s.Promises = quorumKept(everyone)
	return s
}
