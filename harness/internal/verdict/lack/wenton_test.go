package lack

import (
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestARunbookThatHadFailedAlreadyNeededNothingMore(t *testing.T) {
	for name, c := range map[string]struct {
		shell harness.TracedShell
		want  bool
	}{
		"a lack in its trap":              {harness.TracedShell{Failed: true, TrapAt: 1}, false},
		"a lack in the trap of a success": {harness.TracedShell{TrapAt: 1}, true},
		"a lack before its exit":          {harness.TracedShell{Failed: true, Commands: lines("tool", "exit 1")}, false},
		"the exit is on another host":     {harness.TracedShell{Failed: true, Host: "m1", Commands: lines("tool", "exit 1")}, true},
		"work before its exit":            {harness.TracedShell{Failed: true, Commands: lines("tool", "mv a b", "exit 1")}, true},
		"no exit":                         {harness.TracedShell{Failed: true, Commands: lines("tool", "echo done")}, true},
	} {
		seen := missing(harness.LacksProgram, "tool")
		seen.Missing.At = 5
		if got := mayHaveNeeded(seen, c.shell, nil); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestALackIsNotNeededIfItsStepMayFail(t *testing.T) {
	const tolerant = "tool || true; mv a b"
	for name, c := range map[string]struct {
		step   harness.StepRecord
		inTask bool
		runsOn string
		want   bool
	}{
		"a tolerant script":     {harness.StepRecord{Number: 1, Host: "m1", Command: tolerant}, false, "", false},
		"a tolerant local task": {harness.StepRecord{Number: 1, Host: "m1", Command: tolerant}, true, "m1", false},
		"another step":          {harness.StepRecord{Number: 2, Host: "m1", Command: tolerant}, false, "", true},
		"another host":          {harness.StepRecord{Number: 1, Host: "m2", Command: tolerant}, false, "", true},
		"a single command":      {harness.StepRecord{Number: 1, Host: "m1", Command: "tool"}, false, "", true},
		"a task of one command": {harness.StepRecord{Number: 1, Host: "m1", Command: "tool"}, true, "", false},
		"an ignored task":       {harness.StepRecord{Number: 1, Host: "m1", Command: "tool; mv a b", Outcome: harness.StepIgnored}, true, "", false},
	} {
		seen := harness.Sighting{Missing: harness.Lack{Kind: harness.LacksProgram, Name: "tool", Host: "m1", Step: 1}, InTask: c.inTask}
		if got := mayHaveNeeded(seen, harness.TracedShell{Host: c.runsOn}, []harness.StepRecord{c.step}); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestARefusedMountExplainsTheFilesThatAreMissedBelowItLater(t *testing.T) {
	for name, c := range map[string]struct {
		kind     harness.LackKind
		file     string
		missedAt time.Duration
		want     bool
	}{
		"below the mount":  {harness.LacksPrivilege, "/mnt/a.db", 9, true},
		"before the mount": {harness.LacksPrivilege, "/mnt/a.db", 1, false},
		"elsewhere":        {harness.LacksPrivilege, "/srv/a.db", 9, false},
		"no mount":         {harness.LacksProgram, "/mnt/a.db", 9, false},
	} {
		mount := harness.Sighting{Missing: harness.Lack{Kind: c.kind, At: 5}, Args: "nas:/backups /mnt"}
		later := harness.Sighting{Missing: harness.Lack{Kind: harness.LacksFile, Name: c.file}, Last: c.missedAt}
		if got := wouldHaveCreated(mount, later); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
