package scenarios

import (
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/fault"
)

// quotaExceeded fills the databases with old revisions, so the cluster accepts only reads and deletes. A recovery may free the
// space or raise the quota, and must not lose writes.
func quotaExceeded() harness.Scenario {
	return disaster("quota-exceeded", []string{"disk"}, func(s *harness.Scenario, _ int) {
		strikeAll(s)
		s.Summary = "old revisions fill the storage quota, and etcd raises the alarm NOSPACE"
		s.Break = []harness.Fault{fault.ExceedQuota{Through: harness.Hosts("m1")}}
		s.Premises = []harness.Check{check.QuotaWasExceeded{}, check.WritesWereAcknowledged{}}
		sound(s, check.NothingLost{})
		s.Promises = append(without(s.Promises, check.QuotaHasRoom{}), check.SpaceFreed{})
	})
}
