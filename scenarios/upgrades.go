package scenarios

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/fault"
	"github.com/etcd-firedrill/firedrill/recovery"
)

// Upgrades returns the drills that change the etcd version. All excludes them, because the user must provide two versions.
func Upgrades() []harness.Scenario {
	return []harness.Scenario{etcdUpgradeMemberLost(), etcdUpgradeQuorumLost(), etcdDowngrade()}
}

// etcdUpgradeMemberLost destroys a host after another member was upgraded. The recovery replaces the member and finishes the
// upgrade.
func etcdUpgradeMemberLost() harness.Scenario {
	return harness.Scenario{
		Name:        "etcd-upgrade-member-lost",
		Source:      harness.Source{Document: "etcd upgrade guide", Section: "upgrade procedure"},
		Summary:     "one of three hosts lost during a rolling upgrade; replace its member, and finish the upgrade",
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

// etcdUpgradeQuorumLost destroys two hosts after the third was upgraded. The recovery restores a snapshot with the old version.
func etcdUpgradeQuorumLost() harness.Scenario {
	s := etcdSnapshotRestore()
	s.Name = "etcd-upgrade-quorum-lost"
	s.TwoVersions = true
	s.Sized = nil
	s.Source = harness.Source{Document: "etcd upgrade guide", Section: "rollback"}
	s.Summary = "two of three hosts lost during a rolling upgrade; roll back to the old etcd version, and restore a snapshot"
	s.Labels = []string{"etcd", "upgrade", "snapshot", "quorum-loss", "host-loss"}
	s.Break = append([]harness.Fault{fault.UpgradeEtcd{Who: harness.Hosts("m1")}}, s.Break...)
	s.Recover = recovery.UpgradeRollback{Survivor: "m1"}
	s.LeftOut = append(s.LeftOut, "step 2, the pre-upgrade snapshot for rollback: the newest backup is restored instead, so fewer writes are lost")
	return s
}

// etcdDowngrade rolls back a completed upgrade.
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
		"step 2, taking the snapshot from the leader: it is taken from the first member",
		"step 5, downgrading the leader last: members are downgraded in name order, which can cause extra leader elections",
	}
	s.Promises = quorumKept(everyone)
	return s
}
