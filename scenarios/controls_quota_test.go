package scenarios

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/fault"
	"github.com/etcd-firedrill/firedrill/recovery"
)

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
