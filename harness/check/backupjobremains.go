package check

import (
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// BackupJobRemains holds when another host takes backups after all hosts of the user's backup job were lost for good.
type BackupJobRemains struct{ none }

// Name returns "backup-job-remains".
func (BackupJobRemains) Name() string { return "backup-job-remains" }

// Claim returns the statement that is true if the check passes.
func (BackupJobRemains) Claim() string { return "a remaining host takes backups after the recovery" }

// Judge reads the attempt to run the job on the remaining hosts.
func (BackupJobRemains) Judge(ev *harness.Evidence) harness.Result {
	if job := ev.BackupJob; job != nil && len(job.LostWith) > 0 {
		return violated(nil, "no remaining host takes backups, because the job %s ran only on %s", job.Name, words.And(job.LostWith))
	}
	return BackupJobWorks{}.Judge(ev)
}
