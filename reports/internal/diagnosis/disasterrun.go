package diagnosis

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// runInDisaster returns the run of the user's backup job between the fault and the recovery, or an empty one.
func (d *drill) runInDisaster() *harness.DisasterRun {
	return cmp.Or(cmp.Or(d.BackupJob, &harness.BackupJobRecord{}).InDisaster, &harness.DisasterRun{})
}

func jobDestroyedBackups(d *drill) *mistake {
	run := d.runInDisaster()
	if run.Failure == nil || len(run.Files) > 0 || !slices.ContainsFunc(d.BackupJob.Files, func(f harness.BackupFile) bool { return !f.Lost }) {
		return nil
	}
	when := "while etcd is down"
	if run.Serves {
		when = "while the cluster is damaged"
	}
	return &mistake{
		"The backup job destroys its last good backup if it runs " + when + ", as it did before the recovery began.",
		"Remove or overwrite a backup only after the new one is verified.", lineOfJob(run.Failure),
	}
}

// cutOff matches the errors of gzip, tar and etcdutl for a file that is empty or incomplete.
var cutOff = lazyregexp.New(`(?i)unexpected (end of file|EOF)|seek .*: invalid argument`)

// leftoverUsed detects a runbook that took something that the job's run in the disaster has left for a backup.
func leftoverUsed(d *drill) *mistake {
	run := d.runInDisaster()
	if len(run.Files) == 0 {
		return nil
	}
	left, l := d.usedLeftover(run)
	if left == "" {
		return nil
	}
	return &mistake{
		fmt.Sprintf("The backup job ran in the disaster, and left %s without a good backup. The runbook relies on it, although %s is intact.", left, run.Files[0].Path),
		"Make the job write under a temporary name, and publish a backup only after it is verified. Make the runbook choose the newest backup that passes verification.", l,
	}
}

// usedLeftover returns the leftover that explains a failed command or a wrong restore, and that line.
func (d *drill) usedLeftover(run *harness.DisasterRun) (string, *line) {
	find := func(matches func(left string) bool) string {
		return *cmp.Or(last(run.Left, matches), new(""))
	}
	restore := lastOf(d.lines, restores)
	if left := find(func(left string) bool { return restore != nil && mentions(left)(restore) }); left != "" {
		return left, restore
	}
	if d.failure == nil {
		return "", nil
	}

	output := d.failure.output + "\n" + d.outputOf(d.failure.line)
	isUnreadable := notASnapshot.MatchString(output) || notAnArchive.MatchString(output) || cutOff.MatchString(output)
	isAboutBackup := isUnreadable || notThere.MatchString(d.failure.output)
	inFailure := func(left string) bool { return strings.Contains(d.failure.output+"\n"+d.failure.data(), left) }
	inRunbook := func(left string) bool { return isAboutBackup && lastOf(d.lines, mentions(left)) != nil }
	likeBackup := func(left string) bool { return isUnreadable && path.Ext(left) == path.Ext(run.Files[0].Path) }
	return cmp.Or(find(inFailure), find(inRunbook), find(likeBackup)), d.failure.line
}
