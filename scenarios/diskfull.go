package scenarios

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/fault"
	"github.com/etcd-firedrill/firedrill/recovery"
)

// diskFull fills the disks, so etcd exits at its next write and cannot start until space is freed. The data is intact, so a
// recovery must not lose writes.
func diskFull() harness.Scenario {
	return disaster("disk-full", []string{"disk", "quorum-loss"}, func(s *harness.Scenario, _ int) {
		strikeAll(s)
		s.Summary = "old logs fill the file system of every host, and etcd exits"
		s.Break = []harness.Fault{fault.FillDisk{Who: harness.Everyone}}
		s.Premises = []harness.Check{check.QuorumWasLost{}, check.DisksWereFull{}, check.WritesWereAcknowledged{}}
		sound(s, check.NothingLost{})
		s.Promises = append(s.Promises, check.WALKept{}, check.FaultsHealed{})
	})
}

// openShiftDiskFull combines diskFull with OpenShift's runbook for a full file system.
func openShiftDiskFull() harness.Scenario {
	full := diskFull()
	return harness.Scenario{
		Name:     "openshift-disk-full",
		Source:   recovery.OpenShiftDiskSpace("mitigation"),
		Summary:  "old logs fill every host's file system, and etcd exits; delete the logs",
		Labels:   []string{"openshift", "disk", "quorum-loss"},
		Given:    harness.ClusterSpec{Members: 3},
		Under:    harness.KubernetesTraffic,
		Break:    full.Break,
		Premises: full.Premises,
		Recover:  recovery.DeleteOldLogs{},
		Promises: append(nothingLost(), check.WALKept{}, check.FaultsHealed{}),
		Sized: func(s *harness.Scenario, members int) {
			adjustForSmallCluster(s, members)
			if members == 1 {
				s.Promises = alone(s.Promises)
			}
		},
		Hazards: []harness.Check{check.LeaseTermsKept{}},
		StandIns: []string{
			"oc debug, df and du: replaced by creating a test file and running ls on the host",
			"the journal and journalctl --vacuum-time: replaced by audit logs on etcd's disk, and rm",
		},
		LeftOut: []string{
			"mitigation, steps 1 and 4, unused images and oc adm cordon: the hosts have neither images nor a scheduler",
			"mitigation, step 3, larger partitions and log rotation: these are long-term measures",
		},
		Within: 60 * time.Second,
	}
}
