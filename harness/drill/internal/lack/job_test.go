package lack

import (
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestAJobsFailureIsDoubtedByItsEvidence(t *testing.T) {
	unreached := func(program, args string) []harness.Sighting {
		l := harness.Lack{Kind: harness.LacksNetwork, Name: "vault"}
		return []harness.Sighting{{Missing: l, Confirmed: &l, Program: program, Args: args}}
	}
	const asFile = "has created /var/log/save.log as a directory"
	for _, c := range []struct {
		line, output string
		seen         []harness.Sighting
		delivered    int
		want         string // a part of the doubt; "": none
	}{
		{line: "mountpoint -q /backup || exit 1", want: "your mounts"},
		{line: "if ! findmnt /backup; then", want: "your mounts"},
		{line: "exit 1", output: "/backup is not a mountpoint\n", want: "your mounts"},
		{line: "check-mountpoint /backup", output: "check-mountpoint: bad flag\n"},
		{line: "ls /backup/*.db >/dev/null 2>&1", want: "earlier backups"},
		{line: "ls /backup/*.db >/dev/null 2>&1", delivered: 1},
		{line: "test-and-save --ls"},

		{line: "save", output: "saving\n/opt/backup.sh: line 3: /var/log/save.log: Is a directory\n", want: asFile},
		{line: "save", output: "Error: open /var/log/save.log: is a directory", want: asFile},
		{line: "save", output: "cat: /srv/spool/old: Is a directory"},
		{line: "save", output: "/var/log/save.log: Read-only file system"},

		{line: "save", seen: unreached("upload", "--quiet"), want: "access to vault"},
		{line: `curl -sT snap.db "$URL"`, seen: unreached("curl", "-sT snap.db https://vault/"), want: "access to vault"},
		{line: "save", seen: unreached("curl", "-s https://vault/started")},
	} {
		trace := &harness.JobTrace{
			Sightings: c.seen, Line: harness.TracedCommand{Text: c.line, Output: c.output, Failed: true},
			Output: c.output, Created: []string{"/srv/spool", "/var/log/save.log"},
		}
		got, _ := OfJob(harness.BackupJobRecord{Trace: trace, Failure: &harness.JobFailure{ExitCode: 1, Command: c.line}, Delivered: c.delivered})
		if !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%s, with the output %q: got the doubt %q, want %q", c.line, c.output, got, c.want)
		}
	}
}

func TestAJobKeepsTheDoubtThatAnOlderVersionRecorded(t *testing.T) {
	for _, trace := range []harness.JobTrace{{TestsMount: true}, {EndedAtTest: true}, {NotAFile: "/srv/log"}} {
		if got, _ := OfJob(harness.BackupJobRecord{Trace: &trace, Failure: &harness.JobFailure{}}); got == "" {
			t.Errorf("%+v: got no doubt, want one", trace)
		}
	}
}

func TestAJobIsNotDoubtedForATestOrAFileThatDidNotEndIt(t *testing.T) {
	silentTest := harness.JobTrace{Line: harness.TracedCommand{Failed: true}}
	for name, c := range map[string]struct {
		trace    harness.JobTrace
		exitCode int
		output   string
		want     bool
	}{
		"a silent test ended it":             {silentTest, 1, "", true},
		"it went on after the test":          {silentTest, 0, "", false},
		"the test succeeded":                 {harness.JobTrace{}, 1, "", false},
		"the test has an error":              {harness.JobTrace{Line: harness.TracedCommand{Failed: true, Output: "ls: invalid option"}}, 1, "", false},
		"it went on after a missing file":    {harness.JobTrace{}, 0, "No such file", false},
		"even a harmless program is missing": {harness.JobTrace{Sightings: []harness.Sighting{missing(harness.LacksProgram, "mail")}}, 0, "", true},
	} {
		failure := &harness.JobFailure{ExitCode: c.exitCode, Command: "ls /backup/*.db >/dev/null 2>&1", Output: c.output}
		doubt, _ := OfJob(harness.BackupJobRecord{Trace: &c.trace, Failure: failure})
		if got := doubt != ""; got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestAJobIsDoubtedForAMountThatItsFailedLineMissed(t *testing.T) {
	mount := harness.TracedCommand{Place: "job:3", Text: "mount /backup", Output: "can't find in /etc/fstab", Failed: true}
	for test, want := range map[harness.TracedCommand]bool{
		{Place: "job:3", Text: "mountpoint", Failed: true}: true,
		{Place: "job:2", Text: "mountpoint", Failed: true}: false,
		{Place: "job:3", Text: "mountpoint"}:               false,
	} {
		trace := &harness.JobTrace{Commands: []harness.TracedCommand{test, mount}, Line: mount}
		doubt, _ := OfJob(harness.BackupJobRecord{Trace: trace, Failure: &harness.JobFailure{ExitCode: 1, Command: mount.Text}})
		if got := strings.Contains(doubt, "your mounts"); got != want {
			t.Errorf("%+v: got %v, want %v", test, got, want)
		}
	}
}
