package diagnosis

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// lineOfJob returns the line of the user's backup job that failed.
func lineOfJob(f *harness.JobFailure) *line {
	if f.File == "" {
		return nil
	}
	return wholeStep(&harness.StepRecord{Host: f.Host, Command: f.Command, Place: harness.PlaceFrame{File: path.Base(f.File), Line: f.Line}.String()})
}

// locateInJob sets c.File and c.Line if the cause is in the backup job rather than in the runbook.
func (d *drill) locateInJob(c *Cause) {
	if d.BackupJob == nil {
		return
	}
	for _, f := range []*harness.JobFailure{d.BackupJob.Failure, d.runInDisaster().Failure, d.BackupJob.FailureAfter} {
		if f != nil && f.File != "" && c.Place == lineOfJob(f).Place {
			c.File = f.File
			c.Line = f.Line
		}
	}
}

// jobFailure returns the failure of the user's backup job before the fault, or an empty JobFailure.
func (d *drill) jobFailure() *harness.JobFailure {
	return cmp.Or(cmp.Or(d.BackupJob, &harness.BackupJobRecord{}).Failure, &harness.JobFailure{})
}

func jobOffPath(d *drill) *mistake {
	f := d.jobFailure()
	if f.OffPath == "" {
		return nil
	}
	dir, program := path.Split(f.OffPath)
	return &mistake{
		fmt.Sprintf("There is no backup: the backup job cannot find %s, because its PATH lacks %s.", program, path.Clean(dir)),
		"Set PATH in the cron file or in the script. If cron does find it on your nodes, add this directory to backup-job.path in cluster.yaml.", lineOfJob(f),
	}
}

func jobHidesFailure(d *drill) *mistake {
	f := d.jobFailure()
	if !f.InPipe {
		return nil
	}
	return &mistake{
		"The backup job exits 0 without a usable backup, because a pipe hides the failure of a command" + endingWith(f.Output),
		"Correct the command, and begin the bash script with `set -euo pipefail`, so that a failed command fails the job.", lineOfJob(f),
	}
}

func jobLeavesNoBackup(d *drill) *mistake {
	f := d.jobFailure()
	if f.Unscheduled && f.File != "" { // of the unscheduled jobs, only a CronJob has a source line
		return &mistake{"The backup job " + f.Problem + ".", "Correct the manifest, and check the CronJob in your cluster.", lineOfJob(f)}
	}
	if f.Unscheduled {
		return &mistake{
			text:   "The backup job " + f.Problem + ".",
			remedy: "Correct the job's schedule. You can test a timer's OnCalendar= with `systemd-analyze calendar`.",
		}
	}
	text := "The backup job " + f.Problem + "."
	if f.CommandExitCode != 0 && f.CommandExitCode != f.ExitCode {
		text += fmt.Sprintf(" A command failed with status %d.", f.CommandExitCode)
	}
	if f.Output != "" {
		text += " It printed" + endingWith(f.Output)
	}
	if hosts := d.hostsWhereJobSkipped(); len(hosts) > 1 {
		return &mistake{
			text + " It exited with status 0 on each of " + words.And(hosts) + ".",
			"If only one host should take the backup, such as the leader, check the condition that selects the host. Make the job verify its backup.",
			lineOfJob(f),
		}
	}
	return &mistake{
		text,
		"Correct the line, or add the files that it needs to the cluster directory. Make the job fail unless it produces a valid backup.", lineOfJob(f),
	}
}

// hostsWhereJobSkipped returns the hosts of the job if it succeeded on all of them without leaving a file, or else nil.
func (d *drill) hostsWhereJobSkipped() (hosts []string) {
	if d.BackupJob == nil || !d.jobFailure().NoNewFile {
		return nil
	}
	job := d.BackupJob
	mayHaveSaved := job.Delivered > 0 || len(job.Locations) > 1 // the failure describes only one location
	commandFailed := job.Trace != nil && job.Trace.Line.Failed
	if mayHaveSaved || commandFailed {
		return nil
	}

	for _, run := range job.Runs {
		if run.ExitCode != 0 {
			return nil
		}
		hosts = append(hosts, run.Host)
	}
	return slices.Compact(slices.Sorted(slices.Values(hosts)))
}

// endingWith returns ": " and the quoted message, or "." if message is empty.
func endingWith(message string) string {
	if message == "" {
		return "."
	}
	return ": " + quote(message)
}

// pausesJob matches the calls by which a recovery keeps the backup job from running.
var pausesJob = all(either(stops, does(harness.ActionDisable), removes, edits), either(mentions(".timer"), mentions("cron")))

// pausesCronJob matches the kubectl calls that suspend or delete a CronJob, from any machine.
var pausesCronJob = either(mentions("suspend"), all(mentions("delete"), mentions("cronjob")))

func jobBrokenByRecovery(d *drill) *mistake {
	if d.BackupJob == nil || d.BackupJob.FailureAfter == nil {
		return nil
	}
	f := d.BackupJob.FailureAfter
	if f.AmongOldBackups {
		return &mistake{"The backup job " + f.Problem + ".", "Sort the backups by time and remove only the oldest, as in `ls -t | tail -n +8`.", lineOfJob(f)}
	}
	if f.InOutage {
		return &mistake{"The backup job " + f.Problem + ".", "Remove or overwrite a backup only after the new one is verified.", lineOfJob(f)}
	}
	text := fmt.Sprintf("After the recovery, the backup job on %s %s", f.Host, f.Problem)
	if f.Unscheduled {
		return &mistake{text + ".", "Start and enable the job again at the end of the runbook.", cmp.Or(lastOf(d.on(f.Host), pausesJob), lastOf(d.lines, pausesCronJob))}
	}
	return &mistake{
		text + endingWith(f.Output), "Restore the paths, file owners and members that the backup job needs, and run the job at the end of the runbook.",
		lineOfJob(f),
	}
}

func backupsLost(d *drill) *mistake {
	return &mistake{
		text:   words.Capital(d.violated("backup-survives").Detail) + ".",
		remedy: "Make the job copy each backup to a bucket, or to a machine outside the cluster.",
	}
}

var (
	// These match the errors that etcdutl and archive tools print for a file in the wrong format.
	notASnapshot = lazyregexp.New(`invalid database|snapshot missing hash|expected sha256|file size too small`)
	notAnArchive = lazyregexp.New(`not in gzip format|not look like a tar|File format not recognized|unknown suffix`)
	// notThere matches the messages of coreutils, etcdutl and S3's clients for a missing file.
	notThere = lazyregexp.New(`(?i)no such file|does not exist|NoSuchKey`)
)

// failedOnBackup returns the newest backup file that survived the disaster, and the output of the failed command. It returns
// nil if the drill had a complication, which already explains the failure.
func (d *drill) failedOnBackup() (newest *harness.BackupFile, output string) {
	if d.BackupJob == nil || len(d.BackupJob.Remaining()) == 0 || d.failure == nil || d.Complication != nil {
		return nil, ""
	}
	return &d.BackupJob.Remaining()[0], d.failure.output + "\n" + d.outputOf(d.failure.line)
}

func backupFormatDiffers(d *drill) *mistake {
	const remedy = "Make the runbook extract the format that the backup job writes."
	switch newest, output := d.failedOnBackup(); {
	case newest == nil:
		return nil
	case newest.Packed != "" && notASnapshot.MatchString(output):
		return &mistake{
			fmt.Sprintf("The runbook expects a plain snapshot, but the backup job writes a different format (%s), as in %s.", newest.Packed,
				path.Base(newest.Path)), remedy, d.failure.line,
		}
	case notAnArchive.MatchString(output):
		format := cmp.Or(newest.Packed, "a plain snapshot")
		return &mistake{
			fmt.Sprintf("The runbook expects a different format from the one that the backup job writes (%s), as in %s.", format, path.Base(newest.Path)),
			remedy, d.failure.line,
		}
	}
	return nil
}

func backupNotFound(d *drill) *mistake {
	newest, _ := d.failedOnBackup()
	if newest == nil || !notThere.MatchString(d.failure.output) || !slices.ContainsFunc(d.BackupJob.Locations, func(location string) bool {
		return strings.Contains(d.failure.output+d.failure.data(), strings.TrimSuffix(location, "/"))
	}) {
		return nil
	}
	where := newest.Path
	if newest.Host != "" {
		where += " on " + newest.Host
	}
	return &mistake{
		fmt.Sprintf("The runbook looks for a backup that does not exist: %s The job's newest file is %s.", quote(d.failure.output), where),
		"Use the file name that the backup job writes, and fetch the backup from a location that survives the disaster.", d.failure.line,
	}
}

// outageTooLong names the line that took longest during the outage.
func outageTooLong(d *drill) *mistake {
	if len(d.Runbook.Times) == 0 {
		return nil
	}
	slowest := slices.MaxFunc(d.linesInOutage(), func(a, b harness.LineTime) int { return cmp.Compare(a.Took, b.Took) })
	return &mistake{
		fmt.Sprintf("%s. The slowest line took %s.", words.Capital(d.violated("outage-within-limit").Detail), words.Seconds(slowest.Took)),
		"Speed up the runbook, or raise the limit. firedrill policy shows how long each line takes.",
		wholeStep(&harness.StepRecord{Command: slowest.Command, Place: slowest.Place}),
	}
}
