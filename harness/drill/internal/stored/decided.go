package stored

import "github.com/etcd-firedrill/firedrill/harness"

// DecideLacks returns the missing dependencies that Judge would derive from the traces of a runbook and of a backup job.
// Storing these results instead of the traces does not change the verdict.
func DecideLacks(ev *harness.Evidence) ([]harness.Lack, *harness.BackupJobRecord) {
	traces := *ev
	traces.Unimitated = nil // Judge always adds the unsupported parts of manifests itself
	decided := withLacks(&traces)
	return decided.Runbook.Lacks, decided.BackupJob
}
