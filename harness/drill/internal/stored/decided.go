package stored

import "github.com/etcd-firedrill/firedrill/harness"

// DecideLacks returns the conclusions that Judge draws from the traces of a runbook and of a backup job. Evidence that has these
// conclusions and no traces is judged the same.
func DecideLacks(ev *harness.Evidence) ([]harness.Lack, *harness.BackupJobRecord) {
	traces := *ev
	traces.Unimitated = nil // Judge derives the lacks of manifests in any case
	decided := withLacks(&traces)
	return decided.Runbook.Lacks, decided.BackupJob
}
