package check

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/location"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/delay"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// BackupJobDelivers holds when the first runs of the user's own backup job each leave a new, usable backup in every location.
type BackupJobDelivers struct{ none }

// Name returns "backup-job-delivers".
func (BackupJobDelivers) Name() string { return "backup-job-delivers" }

// Claim returns the statement that is true if the check passes.
func (BackupJobDelivers) Claim() string {
	return "the backup job produces a usable backup of the current data"
}

// Judge reads the job's runs before the fault.
func (BackupJobDelivers) Judge(ev *harness.Evidence) harness.Result {
	switch job := ev.BackupJob; {
	case job != nil && job.Failure != nil:
		// The job begins after the traffic, and its failure ends the drill.
		return judgeJobFailure(job.Failure, ev.Machine, delay.Between(ev.Machine, ev.Marks[harness.TrafficBegan], endOfJob(ev)))
	case job == nil || job.Delivered == 0:
		return notSeen("the end of the backup job was not recorded")
	default:
		return held("%s of %s produced a usable backup in %s", words.Count(job.Delivered, "run"), job.Name, words.And(job.Locations))
	}
}

// endOfJob returns the time of the fault or, without a fault, the last time in the record of this machine's load.
func endOfJob(ev *harness.Evidence) time.Duration {
	end, struck := ev.At(harness.Struck)
	if struck {
		return end
	}
	for _, p := range ev.Machine.BusyPeriods {
		end = max(end, p.To)
	}
	for _, s := range ev.Machine.Stalls {
		end = max(end, s.At)
	}
	return end
}

// judgeJobFailure evaluates a failure of the user's job. d is the delay that this machine's load caused in that phase of the
// drill. It is used if the evidence lacks the time of the run.
func judgeJobFailure(f *harness.JobFailure, m harness.MachineRecord, d delay.Delay) harness.Result {
	text := fmt.Sprintf("the job on %s %s", f.Host, f.Problem)
	if f.Output != "" {
		text += "; it printed: " + f.Output
	}

	starved := delay.StarvedAtTheEnd(m, f.Begun, f.Begun+f.Took)
	switch {
	case f.Doubt != "" && f.File != "":
		return notSeen("%s; at %s, %s", f.Doubt, location.Format(path.Base(f.File), f.Line), text)
	case f.Doubt != "":
		return notSeen("%s; %s", f.Doubt, text)
	case starved != "" && delay.IsTimeout(f.ExitCode, f.Output):
		return notSeen("%s: %s", starved, text)
	case f.DiskFull && !f.Unscheduled:
		return notSeen("%s had no room for a backup, perhaps because Docker's disk is full: %s", f.Host, text)
	case f.Took == 0 && delayExplainsBackup(text, d):
		return notSeen("the machine that runs the drill may have caused this failure: %s", text)
	}
	return violated(nil, "%s", text)
}

// delayExplainsBackup reports whether the load of this machine can explain the problem of a backup. The time of the failed run is
// not recorded, so a shortage of CPU counts only together with a stall.
func delayExplainsBackup(problem string, d delay.Delay) bool {
	timedOut := strings.Contains(problem, "deadline exceeded")
	return timedOut && d.MayHaveStalled() && d.ExplainsTimeout()
}

// ranOutOfSpace reports whether the built-in job met a full disk. Its Problem is an error of the drill's own etcdctl.
func ranOutOfSpace(b *harness.Backup) bool { return strings.Contains(b.Problem, "no space left") }

// BackupSurvives holds when the disaster, and the job's own run in it, leave a usable file of the user's backup job.
type BackupSurvives struct{ none }

// Name returns "backup-survives".
func (BackupSurvives) Name() string { return "backup-survives" }

// Claim returns the statement that is true if the check passes.
func (BackupSurvives) Claim() string { return "at least one backup survives the disaster" }

// Judge counts the files that were lost.
func (BackupSurvives) Judge(ev *harness.Evidence) harness.Result {
	if ev.BackupJob == nil || len(ev.BackupJob.Files) == 0 {
		return notSeen("no file from the backup job was found at the time of the fault")
	}

	var lostOn []string
	var newest int64 // among the files that the fault has left
	for _, f := range ev.BackupJob.Files {
		if f.Lost {
			lostOn = append(lostOn, cmp.Or(f.Host, "S3"))
		} else {
			newest = max(newest, f.Revision)
		}
	}

	all := len(ev.BackupJob.Files)
	hosts := words.And(slices.Compact(slices.Sorted(slices.Values(lostOn))))
	switch {
	case len(lostOn) == all:
		return violated(nil, "all backups were lost, because they were stored only on %s", hosts)
	case len(ev.BackupJob.Remaining()) == 0:
		return violated(nil, "the backup job ran in the disaster, and destroyed its last good backup")
	case ev.BackupJob.Remaining()[0].Revision < newest:
		return held("the backup job ran in the disaster, and destroyed its newest backup, but %s survived", words.Count(len(ev.BackupJob.Remaining()), "older file"))
	case len(lostOn) == 0:
		return held("%s survived the disaster, and no backup was lost", words.Count(all, "file"))
	}
	return held("%d of %d backup files were lost, because they were stored on %s", len(lostOn), all, hosts)
}
