package check_test

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

var delivers, outlasts = check.BackupJobDelivers{}, check.BackupSurvives{}

func usersJob(job harness.BackupJobRecord) func(*harness.Evidence, *book) {
	job.Name, job.Locations = "backup.timer", []string{"/srv/backups"}
	return func(ev *harness.Evidence, _ *book) { ev.BackupJob = &job }
}

func jobFailed(f harness.JobFailure) func(*harness.Evidence, *book) {
	f.Host, f.Problem = "m1", "left no new file"
	return usersJob(harness.BackupJobRecord{Delivered: 1, Failure: &f, FailureAfter: &f})
}

// starvedFrom starves the machine for ten seconds, without a stall.
func starvedFrom(from time.Duration) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) {
		ev.Machine.BusyPeriods = []harness.BusyPeriod{{From: from, To: from + 10*time.Second, Slowdown: 30}}
	}
}

func jobFailedAfterAMinute(output string) func(*harness.Evidence, *book) {
	return jobFailed(harness.JobFailure{Output: output, Begun: time.Minute, Took: 5 * time.Second})
}

func jobFiles(files ...harness.BackupFile) func(*harness.Evidence, *book) {
	return usersJob(harness.BackupJobRecord{Files: files})
}

var backupJobCases = []judged{
	{delivers, "twice", usersJob(harness.BackupJobRecord{Delivered: 2}), harness.Held},
	{delivers, "the second run left nothing", jobFailed(harness.JobFailure{}), harness.Violated},
	{delivers, "the hosts lack a program", jobFailed(harness.JobFailure{Doubt: "the drill's hosts lack gsutil"}), harness.Inconclusive},
	{delivers, "a timeout on a busy machine", all(jobFailed(harness.JobFailure{Output: slowBackup.Problem}), whileTooBusy), harness.Inconclusive},
	{delivers, "a timeout while starved", all(jobFailedAfterAMinute("Connection timed out"), starvedFrom(time.Minute)), harness.Inconclusive},
	{delivers, "another error while starved", all(jobFailedAfterAMinute("unknown flag"), starvedFrom(time.Minute)), harness.Violated},
	{delivers, "a timeout long after a delay", all(jobFailedAfterAMinute(slowBackup.Problem), starvedFrom(0), whileTooBusy), harness.Violated},
	{delivers, "the disk was full", jobFailed(harness.JobFailure{DiskFull: true}), harness.Inconclusive},
	{delivers, "it only says that the disk is full", jobFailed(harness.JobFailure{Output: "no space left?"}), harness.Violated},
	{delivers, "it is not scheduled, on a full disk", jobFailed(harness.JobFailure{DiskFull: true, Unscheduled: true}), harness.Violated},
	{delivers, "no run ended", usersJob(harness.BackupJobRecord{}), harness.Inconclusive},
	{delivers, "it failed at a known line", jobFailed(harness.JobFailure{File: "/opt/backup.sh", Line: 3}), harness.Violated},
	{backupJob, "the user's job left nothing", jobFailed(harness.JobFailure{}), harness.Violated},
	{backupJob, "the user's job delivered", all(usersJob(harness.BackupJobRecord{}), func(ev *harness.Evidence, _ *book) {
		ev.BackupAfter = &harness.Backup{Host: "m1", Bytes: 1 << 20, Verified: true}
	}), harness.Held},

	{outlasts, "in a bucket", jobFiles(harness.BackupFile{}), harness.Held},
	{outlasts, "one of two hosts is lost", jobFiles(harness.BackupFile{Host: "m1"}, harness.BackupFile{Host: "m2", Lost: true}), harness.Held},
	{outlasts, "its only host is lost", jobFiles(harness.BackupFile{Host: "m2", Lost: true}), harness.Violated},
	{outlasts, "no files were listed", jobFiles(), harness.Inconclusive},
}
