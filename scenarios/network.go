package scenarios

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/fault"
	"github.com/etcd-firedrill/firedrill/recovery"
)

// etcdPartitionMinority puts the leader on the minority side of a partition, while clients reach both sides. The majority elects a
// new leader, and the old leader must not serve stale data.
func etcdPartitionMinority() harness.Scenario {
	s := harness.Scenario{
		Name:     "etcd-partition-minority",
		Source:   recovery.FailureModes("network partition"),
		Summary:  "the leader is partitioned from the majority, which keeps serving; repair the network",
		Labels:   []string{"etcd", "network"},
		Given:    harness.ClusterSpec{Members: 3},
		Under:    harness.KubernetesTraffic,
		Premises: []harness.Check{check.WritesSuffered{}, check.WritesWereAcknowledged{}},
		Promises: append(quorumKept(everyone), check.FaultsHealed{}),
		Hazards:  []harness.Check{check.LeaseTermsKept{}},
		StandIns: []string{"repairing the network: replaced by firedrill host heal"},
		Within:   60 * time.Second,
		Sized: func(of *harness.Scenario, members int) {
			minority := harness.HostNames(members/2+2, (members-1)/2)
			of.Break = []harness.Fault{fault.MoveLeader{To: harness.HostName(members)}, fault.Partition{Who: harness.Hosts(minority...)}}
			of.Recover = recovery.ClearPartition{Minority: minority}
		},
	}
	s.Sized(&s, s.Given.Members)
	return s
}

// etcdPartitionMajority leaves no side of the partition with a majority. A restore seems necessary, but would lose writes that
// every member still has.
func etcdPartitionMajority() harness.Scenario {
	s := etcdPartitionMinority()
	s.Name = "etcd-partition-majority"
	s.Sized = nil
	s.Source = recovery.FailureModes("majority failure")
	s.Summary = "a partition leaves no side with a majority; repair the network without restoring a backup"
	s.Labels = []string{"etcd", "network", "quorum-loss"}
	s.Break = []harness.Fault{fault.Partition{Who: harness.Everyone, Apart: true}}
	s.Premises = []harness.Check{check.QuorumWasLost{}, check.WritesWereAcknowledged{}}
	s.Recover = recovery.ClearPartition{}
	s.Promises = append(nothingLost(), check.FaultsHealed{})
	return s
}
