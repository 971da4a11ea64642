package stored

import (
	"fmt"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestOlderStepsGetTheirKindAndOutcome(t *testing.T) {
	task := func(stdout string, code int) harness.StepRecord {
		return harness.StepRecord{By: "p.yml", Place: "p.yml:3", Command: "rm a", Output: harness.Output{Stdout: stdout, ExitCode: code}}
	}
	for want, step := range map[string]harness.StepRecord{
		"documented succeeded ":  {Name: "stop etcd", Command: "rm a"},
		"runbook unfinished ":    {Name: "run r.sh", Command: "/a/r.sh", Error: "context deadline exceeded"},
		"runbook succeeded ":     {Name: "the team recovers", Command: "firedrill shell"},
		"block failed ":          {By: "p.md", Name: "the block at p.md:3", Place: "p.md:3", Output: harness.Output{ExitCode: 1}},
		"operation succeeded ":   {By: "r.sh", Command: "firedrill host stop m1"},
		"command succeeded ok\n": {By: "r.sh", Place: "r.sh:3", Command: "echo ok", Output: harness.Output{Stdout: "ok\n"}},
		"task unchanged ":        task("ok\n", 0),
		"task skipped ":          task("skipped\n", 0),
		"task ignored gone\n":    task("failed, and ignored\ngone\nnon-zero return code\n", 1),
	} {
		ev := &harness.Evidence{Steps: []harness.StepRecord{step}}
		Upgrade(ev)
		Upgrade(ev)
		if s := ev.Steps[0]; string(s.Kind)+" "+string(s.Outcome)+" "+s.Output.Stdout != want {
			t.Errorf("got %s, %s and the output %q, want %q", s.Kind, s.Outcome, s.Output.Stdout, want)
		}
	}
}

func TestOlderCommandsAreNotTakenForOtherKindsOfSteps(t *testing.T) {
	for name, c := range map[string]struct {
		step harness.StepRecord
		want string
	}{
		"a script that runs another":  {harness.StepRecord{By: "r.sh", Name: "run b.sh", Command: "./b.sh"}, "command succeeded"},
		"a line that calls firedrill": {harness.StepRecord{By: "r.sh", Place: "r.sh:3", Command: "firedrill host stop m1"}, "command succeeded"},
		"a task without a status":     {harness.StepRecord{By: "p.yml", Place: "p.yml:3"}, "task succeeded"},
	} {
		upgradeStep(&c.step)
		if got := fmt.Sprint(c.step.Kind, " ", c.step.Outcome); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestOlderEvidenceGetsTheMembersThatStayedDown(t *testing.T) {
	for name, c := range map[string]struct {
		problem string
		started time.Duration
		want    int
	}{
		"it exited":               {"etcd there has exited", 1, 1},
		"it was started again":    {"etcd there has exited", 3, 0},
		"it only does not answer": {deadline, 1, 0},
	} {
		ev := &harness.Evidence{
			After:  []harness.MemberView{{Host: "m1", Error: c.problem}},
			Exits:  []harness.HostExit{{Host: "m1", At: 2}},
			Starts: []harness.HostStart{{Host: "m1", At: c.started, EtcdStart: &harness.EtcdStart{}}},
		}
		Upgrade(ev)
		if got := len(ev.Down); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestOnlyOlderEvidenceIsReadFromItsSentences(t *testing.T) {
	for minor, want := range map[int]bool{0: true, SchemaMinor: false} {
		ev := &harness.Evidence{
			SchemaMinor:  minor,
			Complication: &harness.ComplicationRecord{},
			Steps:        []harness.StepRecord{{By: "r.sh", Host: "m1", Command: "firedrill host cp m1:/a -"}, {By: "r.sh", Command: "etcdctl snapshot save a"}},
			Site:         []harness.SiteHost{{Problem: "etcd.yaml has no volume for the data directory /a"}},
			Schedule:     &harness.ScheduleRecord{Played: []harness.PlayedEvent{{Missed: "m2 is gone"}}, Unfinished: "it ended: m2 is gone"},
			BackupJob:    &harness.BackupJobRecord{Failure: &harness.JobFailure{Problem: "left no new file in /b", Output: "No space left on device"}},
		}
		Upgrade(ev)
		for fact, got := range map[string]bool{
			"a copy":          ev.Steps[0].CopiesOut,
			"a snapshot":      ev.Steps[1].CopiesOut,
			"no volume":       ev.Site[0].NoDataVolume,
			"a stalled event": ev.Schedule.Played[0].Stalled,
			"no new file":     ev.BackupJob.Failure.NoNewFile,
			"a full disk":     ev.BackupJob.Failure.DiskFull,
		} {
			if got != want {
				t.Errorf("%s, with the minor version %d: got %t, want %t", fact, minor, got, want)
			}
		}
	}
}

func TestOlderComponentsGetTheirHosts(t *testing.T) {
	ev := &harness.Evidence{Components: map[string]bool{"kube-scheduler on m9": false, "kube-apiserver": true}}
	Upgrade(ev)
	if got := ev.ComponentHosts; len(got) != 1 || got["kube-scheduler on m9"] != "m9" {
		t.Errorf("got the hosts %v, want only m9 for the scheduler", got)
	}
}
