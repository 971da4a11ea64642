package scenarios

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/fault"
	"github.com/etcd-firedrill/firedrill/recovery"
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

func falseQuotaAlarms() []Control {
	alarmOnly := quotaExceeded().Changed(func(s *harness.Scenario) {
		s.Break = []harness.Fault{fault.RaiseAlarm{Who: harness.Hosts("m1")}}
		s.Recover = recovery.FreeSpace{}
		s.Within = 60 * time.Second
	})
	return []Control{
		{Name: "quota-never-full", Summary: "the alarm is raised although the databases have room, so disarming it would be enough",
			Catches: "quota-was-exceeded", Premise: true, Says: "used only", Scenario: alarmOnly},
	}
}
