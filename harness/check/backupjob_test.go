package check_test

import (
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

func jobFiles(files ...harness.BackupFile) func(*harness.Evidence, *book) {
	return usersJob(harness.BackupJobRecord{Files: files})
}

var backupJobCases = []judged{
	{delivers, "twice", usersJob(harness.BackupJobRecord{Delivered: 2}), harness.Held},
	{delivers, "the second run left nothing", jobFailed(harness.JobFailure{}), harness.Violated},
	{delivers, "the hosts lack a program", jobFailed(harness.JobFailure{Doubt: "the drill's hosts lack gsutil"}), harness.Inconclusive},
	{delivers, "a timeout on a busy machine", all(jobFailed(harness.JobFailure{Output: slowBackup.Problem}), whileTooBusy), harness.Inconclusive},
	{delivers, "no run ended", usersJob(harness.BackupJobRecord{}), harness.Inconclusive},
	{backupJob, "the user's job left nothing", jobFailed(harness.JobFailure{}), harness.Violated},
	{backupJob, "the user's job delivered", all(usersJob(harness.BackupJobRecord{}), func(ev *harness.Evidence, _ *book) {
		ev.BackupAfter = &harness.Backup{Host: "m1", Bytes: 1 << 20, Verified: true}
	}), harness.Held},

	{outlasts, "in a bucket", jobFiles(harness.BackupFile{}), harness.Held},
	{outlasts, "one of two hosts is lost", jobFiles(harness.BackupFile{Host: "m1"}, harness.BackupFile{Host: "m2", Lost: true}), harness.Held},
	{outlasts, "its only host is lost", jobFiles(harness.BackupFile{Host: "m2", Lost: true}), harness.Violated},
	{outlasts, "no files were listed", jobFiles(), harness.Inconclusive},
}
