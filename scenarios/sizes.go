package scenarios

import (
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/fault"
)

// smaller adapts a restore scenario with one survivor to fewer than three members. A single-member cluster has no survivor, so it
// is recovered with the given procedure.
func smaller(summary string, alone harness.Procedure) func(*harness.Scenario, int) {
	return func(s *harness.Scenario, members int) {
		adjustForSmallCluster(s, members)
		if members > 1 {
			return
		}
		s.Summary = summary
		s.Break = []harness.Fault{fault.LoseHost{Who: harness.Everyone}}
		s.Premises = []harness.Check{check.HostsWereLost{Who: harness.Everyone}, check.WritesWereAcknowledged{}}
		s.Recover = alone
		s.Promises = without(s.Promises, check.ReplicasAgree{})
	}
}

// adjustForSmallCluster removes the check for tolerating a member loss if there are fewer than three members.
func adjustForSmallCluster(s *harness.Scenario, members int) {
	if members < 3 {
		s.Promises = without(s.Promises, check.SurvivesOneMemberLoss{})
	}
}
