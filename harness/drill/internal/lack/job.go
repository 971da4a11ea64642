package lack

import (
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// inaccessible matches the errors that a missing directory, owner or file of the user's nodes may cause.
var inaccessible = lazyregexp.New(`(?i)no such file|directory nonexistent|permission denied|can't cd|cannot open|failed at step|already exists|file exists`)

// OfJob returns why the drill's hosts may be the cause of a backup job's failure, or else the program that the job did not
// find on its PATH. The first sighting that gives either decides.
func OfJob(trace harness.JobTrace, f harness.JobFailure) (doubt, offPath string) {
	for _, s := range trace.Sightings {
		switch {
		case s.OffPath != "":
			return "", s.OffPath
		case s.Confirmed != nil:
			return "the drill's hosts lack " + Describe(*s.Confirmed), ""
		}
	}
	switch {
	case trace.NotAFile != "":
		return "the drill has created " + trace.NotAFile + " as a directory: if it is a file on your nodes, copy it into the cluster's directory", ""
	case trace.TestsMount:
		return "the drill's hosts lack your mounts", ""
	case f.ExitCode != 0 && inaccessible.MatchString(f.Output):
		return "your nodes may have a file or an owner that the cluster's directory lacks", ""
	case trace.EndedAtTest:
		return "the job may look for your earlier backups, or for something else that the drill lacks", ""
	}
	return "", ""
}
