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

func carelessCleanUps() []Control {
	const deleteLogs, healthy = "delete the logs", "wait until every member is healthy"
	deleteWAL := func(on harness.Selector) mistake {
		return after("look for large logs", harness.Step{Name: "delete etcd's logs too", On: on, Do: harness.Script("rm " + harness.DataDir + "/member/wal/*.wal")})
	}
	return []Control{
		{Name: "every-wal-deleted", Summary: "the write-ahead logs are mistaken for old logs and deleted on every host",
			Catches: "wal-kept", Says: "write-ahead log",
			Scenario: withMistakes(openShiftDiskFull(), deleteWAL(harness.Everyone), once(healthy))},
		{Name: "one-wal-deleted", Summary: "m3's write-ahead log is deleted with the old logs, and the member is not replaced",
			Catches: "wal-kept", Says: "m3",
			Scenario: withMistakes(openShiftDiskFull(), deleteWAL(harness.Hosts("m3")), once(healthy))},
		{Name: "too-little-deleted", Summary: "only the newest log is deleted, which is enough for etcd to start",
			Catches: "faults-healed", Says: "has only",
			Scenario: withMistakes(openShiftDiskFull(),
				instead(deleteLogs, harness.Script(`for log in `+harness.DiskMount+`/audit-logs/*; do :; done; rm "$log"`)))},
		{Name: "disks-never-full", Summary: "no member ran out of disk space",
			Catches: "disks-were-full", Premise: true,
			Scenario: openShiftDiskFull(), Doctor: edit(func(ev *harness.Evidence) { ev.FilledDisks = nil })},
	}
}
