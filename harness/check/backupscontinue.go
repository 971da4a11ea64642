package check

import (
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/delay"
)

// BackupsContinue holds when the user's backup job saves a backup between the fault and the recovery, if the cluster still
// serves requests. A job may refuse to back up a cluster that has an alarm or corrupt data.
type BackupsContinue struct{ none }

// Name returns "backups-continue".
func (BackupsContinue) Name() string { return "backups-continue" }

// Claim returns the statement that is true if the check passes.
func (BackupsContinue) Claim() string {
	return "the backup job keeps saving backups while the damaged cluster has a quorum"
}

// Judge reads the job's run in the disaster.
func (BackupsContinue) Judge(ev *harness.Evidence) harness.Result {
	if ev.BackupJob == nil || ev.BackupJob.InDisaster == nil {
		return notSeen("the backup job was not run between the fault and the recovery")
	}

	run := ev.BackupJob.InDisaster
	_, clientFailed := ev.At(harness.Detected)
	switch {
	case run.NotRun != "":
		return notSeen("the backup job did not run in the disaster, because %s", run.NotRun)
	case run.Failure == nil:
		return held("%s saved a backup between the fault and the recovery", ev.BackupJob.Name)
	case !run.Serves && clientFailed:
		return held("no backup was required, because the cluster did not serve requests")
	case !run.Serves:
		return notSeen("the job saved no backup, and it is unknown whether the cluster served requests")
	case run.Alarm:
		return held("no backup was required, because the cluster had an alarm")
	case ev.Witnesses > 0:
		return held("no backup was required, because a member had corrupt data")
	}

	f := run.Failure
	if starved := delay.StarvedDuring(ev.Machine, f.Begun, f.Begun+f.Took); run.EndedClient && starved != "" {
		return notSeen("%s: the job on %s %s", starved, f.Host, f.Problem)
	}
	result := judgeJobFailure(f, ev.Machine, delay.Delay{})
	if result.Verdict == harness.Violated {
		result.Detail = "the cluster kept its quorum, but " + result.Detail
	}
	return result
}
