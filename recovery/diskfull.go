package recovery

import "github.com/etcd-firedrill/firedrill/harness"

// OpenShiftDiskSpace names a part of the runbook that the alert NodeFilesystemAlmostOutOfSpace refers to
// (alerts/cluster-monitoring-operator in openshift/runbooks).
func OpenShiftDiskSpace(section string) harness.Source {
	return harness.Source{Document: "OpenShift runbook: NodeFilesystemSpaceFillingUp", Section: section}
}

// DeleteOldLogs frees disk space on every host, and relies on the kubelet to restart etcd.
type DeleteOldLogs struct{}

// Steps find the logs, and delete them.
func (DeleteOldLogs) Steps(hosts []string) ([]harness.Step, error) {
	const eachLog = "find " + harness.DiskMount + " -type f -name '*.log' -exec "
	return []harness.Step{
		{Name: "confirm that the file system is full", From: OpenShiftDiskSpace("diagnosis, step 2"), On: harness.Hosts(hosts[0]), Precondition: true,
			Do: harness.Script(`if file=$(mktemp -p ` + harness.DiskMount + `); then rm "$file"; echo "the file system has room"; exit 1; fi`)},
		{Name: "look for large logs", From: OpenShiftDiskSpace("diagnosis, step 5"), On: harness.Everyone, Do: harness.Script(eachLog + `ls -l {} ';'`)},
		{Name: "delete the logs", From: OpenShiftDiskSpace("mitigation, step 2"), On: harness.Everyone, Do: harness.Script(eachLog + `rm {} ';'`)},
		{Name: "wait until every member is healthy", On: harness.Hosts(hosts[0]), Await: true, Do: healthy(hosts...),
			Why: "the runbook warns that etcd can crash, but does not check that etcd has recovered"},
	}, nil
}
