package lack

import (
	"cmp"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

var (
	// inaccessible matches the errors that a missing directory, owner or file of the user's nodes may cause.
	inaccessible = lazyregexp.New(`(?i)no such file|directory nonexistent|permission denied|can't cd|cannot open|failed at step|already exists|file exists`)
	// notMounted matches the messages of systemd, mountpoint and findmnt about a mount.
	notMounted = lazyregexp.New(`PathIsMountPoint|\.mount\b|(^|\s)(mountpoint|findmnt)([\s:]|$)`)
)

// OfJob explains the failure of a backup job. It returns either doubt, a reason why the drill's hosts may have caused the
// failure, or offPath, a program that the job did not find on its PATH. The first missing dependency that yields either is
// used. The job must have a Trace and a Failure.
func OfJob(job harness.BackupJobRecord) (doubt, offPath string) {
	trace, f := job.Trace, job.Failure
	for _, s := range trace.Sightings {
		if s.OffPath != "" {
			return "", s.OffPath
		}
		if s.Confirmed == nil {
			continue
		}
		// The job may have continued after a notification that it could not send.
		s.Missing = *s.Confirmed
		if s.Program == "" || IsNamedIn(s, trace.Line.Text+"\n"+trace.Line.Output) || mayBeNeeded(s, "") {
			return "the drill's hosts lack " + Describe(s.Missing), ""
		}
	}

	failed := shellscan.Calls(f.Command)
	failedSilently := f.ExitCode != 0 && trace.Line.Failed && trace.Line.Output == ""
	endedAtTest := failedSilently && slices.ContainsFunc(failed, shellscan.Call.Answers)
	switch notAFile := cmp.Or(trace.NotAFile, usedAsFile(trace.Created, trace.Output)); {
	case notAFile != "":
		return "the drill has created " + notAFile + " as a directory: if it is a file on your nodes, copy it into the cluster's directory", ""
	case trace.TestsMount, notMounted.MatchString(trace.Output), slices.ContainsFunc(failed, testsMount), lineMissedMount(trace):
		return "the drill's hosts lack your mounts", ""
	case f.ExitCode != 0 && inaccessible.MatchString(f.Output):
		return "the job may depend on a file or a file owner that your nodes have, but the cluster's directory lacks", ""
	case trace.EndedAtTest, endedAtTest && job.Delivered == 0:
		return "the job may depend on your earlier backups, or on something else that is missing in the drill", ""
	}
	return "", ""
}

func testsMount(c shellscan.Call) bool { return c.Program == "mountpoint" || c.Program == "findmnt" }

// lineMissedMount reports whether a test for a mount failed on the line of the command at fault.
func lineMissedMount(trace *harness.JobTrace) bool {
	return slices.ContainsFunc(trace.Commands, func(c harness.TracedCommand) bool {
		return c.Failed && c.Place == trace.Line.Place && slices.ContainsFunc(shellscan.Calls(c.Text), testsMount)
	})
}

// usedAsFile returns the first of these directories for which a job's output has the message of EISDIR, or "".
func usedAsFile(dirs []string, output string) string {
	for line := range strings.Lines(output) {
		at := slices.IndexFunc(dirs, func(dir string) bool { return strings.Contains(line, dir) && !strings.Contains(line, dir+"/") })
		if at >= 0 && strings.Contains(strings.ToLower(line), "is a directory") {
			return dirs[at]
		}
	}
	return ""
}
