package recovery

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
)

// OpenShiftManual names a step of "Restoring a cluster manually from an etcd backup".
func OpenShiftManual(section string) harness.Source {
	return harness.Source{Document: "OpenShift: Restoring a cluster manually from an etcd backup", Section: section}
}

// OpenShiftManualRestore takes a healthy cluster back to the time before a deletion: it stops every member, and restores
// one backup on all of them. It reads that time from harness.IncidentFile.
type OpenShiftManualRestore struct{}

// Steps follow the document's numbers.
func (OpenShiftManualRestore) Steps(hosts []string) ([]harness.Step, error) {
	stopping := OpenShiftManual("step 3")
	starting := OpenShiftManual("step 11")
	restore := EtcdSnapshotRestore{NoBump: true}.restore(hosts)
	restore[0].From = OpenShiftManual("steps 5 to 8")
	restore[1].From = OpenShiftManual("step 9")
	var stopInTurn []harness.Step
	for _, h := range hosts {
		stopInTurn = append(stopInTurn, stop(harness.Hosts(h), h, stopping)...)
	}
	return slices.Concat([]harness.Step{
		{Name: "read when the keys were deleted", On: harness.Hosts(hosts[0]), Do: harness.Script("cat " + harness.IncidentFile),
			Learns: []harness.Fact{{Name: "time of the deletion", Pattern: `(?m)^time: ([0-9TZ:-]+)`}},
			Why:    "the document does not say which backup to use, and the newest backup lacks the deleted keys"},
		{Name: "copy the backup to every host", From: OpenShiftManual("step 2"), On: harness.Everyone, AtOnce: true,
			Do: harness.FetchBackupBefore{To: snapshotPath, Time: `{{known "time of the deletion"}}`}, Completes: harness.Fetch},
		{Name: "stop the API servers", From: stopping, Do: apiServers("stop")},
		{Name: "stop the controllers", From: stopping, Do: harness.StopControllers{}},
	}, stopInTurn, []harness.Step{
		{Name: "move the old data aside", From: OpenShiftManual("step 4"), On: harness.Everyone, AtOnce: true, Do: moveDataAside},
	}, restore, []harness.Step{
		allHealthy(hosts, OpenShiftManual("step 10")),
		{Name: "start the API servers", From: starting, Do: apiServers("start")},
		{Name: "start the controllers", From: starting, Do: harness.StartControllers{}},
	}), nil
}
