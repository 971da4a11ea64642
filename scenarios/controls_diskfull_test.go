package scenarios

import "github.com/etcd-firedrill/firedrill/harness"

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
