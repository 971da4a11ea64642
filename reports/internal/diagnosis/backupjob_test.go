package diagnosis

import (
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestAJobThatSkipsEveryHostNamesThemAll(t *testing.T) {
	for status, want := range []bool{true, false} {
		job := &harness.BackupJobRecord{
			Failure: &harness.JobFailure{Host: "m1", NoNewFile: true},
			Runs:    []harness.JobRun{{Host: "m1"}, {Host: "m2", ExitCode: status}},
		}
		got := jobLeavesNoBackup(&drill{Evidence: &harness.Evidence{BackupJob: job}}).text
		if strings.Contains(got, "on each of m1 and m2") != want {
			t.Errorf("with status %d on m2: got %q, want both hosts named: %t", status, got, want)
		}
	}
}

func TestAJobThatTriedToSaveIsNotSaidToSkip(t *testing.T) {
	for name, job := range map[string]*harness.BackupJobRecord{
		"works once":       {Delivered: 1},
		"uploads nothing":  {Locations: []string{"/b", "s3://b"}},
		"a command failed": {Trace: &harness.JobTrace{Line: harness.TracedCommand{Failed: true}}},
	} {
		job.Failure = &harness.JobFailure{NoNewFile: true}
		job.Runs = []harness.JobRun{{Host: "m1"}, {Host: "m2"}}
		const want = "Correct the line"
		if got := jobLeavesNoBackup(&drill{Evidence: &harness.Evidence{BackupJob: job}}).remedy; !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}
