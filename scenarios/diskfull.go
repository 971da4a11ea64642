package scenarios

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/fault"
	"github.com/etcd-firedrill/firedrill/recovery"
)

// diskFull: etcd exits at its next write, and does not start until there is room. Its data are whole, so a recovery has no
// reason to lose a write.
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

// openShiftDiskFull is that disaster with OpenShift's runbook for a file system that fills up.
func openShiftDiskFull() harness.Scenario {
	full := diskFull()
	return harness.Scenario{
		Name:     "openshift-disk-full",
		Source:   recovery.OpenShiftDiskSpace("mitigation"),
		Summary:  "old logs fill every host's file system, and etcd exits; delete them",
		Labels:   []string{"openshift", "disk", "quorum-loss"},
		Given:    harness.ClusterSpec{Members: 3},
		Under:    harness.KubernetesTraffic,
		Break:    full.Break,
		Premises: full.Premises,
		Recover:  recovery.DeleteOldLogs{},
		Promises: append(nothingLost(), check.WALKept{}, check.FaultsHealed{}),
		Sized: func(s *harness.Scenario, members int) {
			expendable(s, members)
			if members == 1 {
				s.Promises = alone(s.Promises)
			}
		},
		Hazards: []harness.Check{check.LeaseTermsKept{}},
		StandIns: []string{
			"oc debug, df and du: the host's shell, with a file that cannot be created and ls",
			"the journal and journalctl --vacuum-time: audit logs on the disk of etcd, and rm",
		},
		LeftOut: []string{
			"mitigation, steps 1 and 4, unused images and oc adm cordon: the hosts have neither images nor a scheduler",
			"mitigation, step 3, larger partitions and log rotation: they are for the long term",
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
		{Name: "every-wal-deleted", Summary: "the write-ahead logs are taken for old logs, and deleted on every host",
			Catches: "wal-kept", Says: "write-ahead log",
			Scenario: withMistakes(openShiftDiskFull(), deleteWAL(harness.Everyone), once(healthy))},
		{Name: "one-wal-deleted", Summary: "the write-ahead log of m3 is deleted with the old logs, and its member stays",
			Catches: "wal-kept", Says: "m3",
			Scenario: withMistakes(openShiftDiskFull(), deleteWAL(harness.Hosts("m3")), once(healthy))},
		{Name: "too-little-deleted", Summary: "only the newest log is deleted, which is enough for etcd to start",
			Catches: "faults-healed", Says: "has only",
			Scenario: withMistakes(openShiftDiskFull(),
				instead(deleteLogs, harness.Script(`for log in `+harness.DiskMount+`/audit-logs/*; do :; done; rm "$log"`)))},
		{Name: "disks-never-full", Summary: "no etcd was seen to run out of space",
			Catches: "disks-were-full", Premise: true,
			Scenario: openShiftDiskFull(), Doctor: edit(func(ev *harness.Evidence) { ev.FilledDisks = nil })},
	}
}
