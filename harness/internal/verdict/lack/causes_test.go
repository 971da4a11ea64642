package lack

import (
	"fmt"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

type script = []harness.TracedCommand

// missing returns the confirmed sighting of a thing in the first line of a script.
func missing(kind harness.LackKind, name string) harness.Sighting {
	l := harness.Lack{Kind: kind, Name: name}
	return harness.Sighting{Missing: l, Confirmed: &l, Line: "r.sh:1"}
}

// lines returns a script with one command on each line.
func lines(commands ...string) (s script) {
	for i, text := range commands {
		s = append(s, harness.TracedCommand{Place: fmt.Sprint("r.sh:", i+1), Text: text})
	}
	return s
}

func TestAQuietEndIsCausedOnlyByAMissingAnswer(t *testing.T) {
	for name, c := range map[string]struct {
		kind            harness.LackKind
		commands        script
		noChanges, want bool
	}{
		"a script ends at its question":     {harness.LacksAnswer, lines("read answer", "exit 0"), false, true},
		"a script works after its question": {harness.LacksAnswer, lines("read answer", "mv a b"), false, false},
		"a playbook changes nothing":        {harness.LacksAnswer, nil, true, true},
		"a playbook misses a program":       {harness.LacksProgram, nil, true, false},
	} {
		trace := &harness.RunbookTrace{Sightings: []harness.Sighting{missing(c.kind, "answer")}, NoChanges: c.noChanges}
		if got := len(causes(trace, harness.TracedShell{Commands: c.commands})) > 0; got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestALackCausesTheFailureOfItsTaskOrOfTheNextAssertion(t *testing.T) {
	for name, c := range map[string]struct {
		failed       harness.TracedStep
		inTask, want bool
	}{
		"its own task":                   {harness.TracedStep{Number: 1, Task: true, Command: "aws s3 ls"}, true, true},
		"an assertion":                   {harness.TracedStep{Number: 2, Task: true, Command: "assert"}, true, true},
		"other work":                     {harness.TracedStep{Number: 2, Task: true, Command: "copy"}, true, false},
		"a later assertion":              {harness.TracedStep{Number: 3, Task: true, Command: "assert"}, true, false},
		"the script around the playbook": {harness.TracedStep{Number: 1, Task: true, Command: "aws s3 ls"}, false, false},
		"a step that is no task":         {harness.TracedStep{Number: 1, Command: "aws s3 ls"}, true, false},
	} {
		trace := &harness.RunbookTrace{
			Sightings:  []harness.Sighting{{Missing: harness.Lack{Kind: harness.LacksProgram, Name: "aws", Step: 1, Place: "p.yml:1"}}},
			FailedStep: c.failed, StepBefore: harness.TracedStep{Number: c.failed.Number - 1}, FailedInTask: c.inTask,
		}
		if got := len(causes(trace, harness.TracedShell{Failed: true, Commands: lines("mv a b")})) > 0; got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestALackInATrapCausesNoFailure(t *testing.T) {
	for name, c := range map[string]struct {
		trapAt time.Duration
		want   bool
	}{
		"no trap":         {0, true},
		"before the trap": {9, true},
		"in the trap":     {1, false},
	} {
		seen := missing(harness.LacksProgram, "aws")
		seen.Missing.At = 5
		shell := harness.TracedShell{Failed: true, Commands: lines("aws s3 ls"), TrapAt: c.trapAt}
		if got := len(causes(&harness.RunbookTrace{Sightings: []harness.Sighting{seen}}, shell)) > 0; got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestAnUntracedProgramFailsForAProbeOrForItsLastError(t *testing.T) {
	for name, c := range map[string]struct {
		kind            harness.LackKind
		probe           bool
		host, lastError string
		want            bool
	}{
		"a probe for a program":              {harness.LacksProgram, true, "m1", "", true},
		"a probe for a unit":                 {harness.LacksUnit, true, "m1", "", false},
		"a probe for a variable":             {harness.LacksVariable, true, "m1", "", false},
		"an error about the program":         {harness.LacksProgram, false, "m1", "sudo: vault: command not found", true},
		"an error that mentions the program": {harness.LacksProgram, false, "m1", "vault is sealed", false},
		"an error about the address":         {harness.LacksNetwork, false, "m1", "cannot reach vault", true},
		"an error about another address":     {harness.LacksNetwork, false, "m1", "cannot reach db-1", false},
		"the workstation's failed step":      {harness.LacksProgram, false, "", "", true},
	} {
		trace := &harness.RunbookTrace{
			Sightings:  []harness.Sighting{{Missing: harness.Lack{Kind: c.kind, Name: "vault", Step: 1}, Probe: c.probe}},
			FailedStep: harness.TracedStep{Number: 1},
		}
		if got := len(causes(trace, harness.TracedShell{Host: c.host, Failed: true, LastError: c.lastError})) > 0; got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestAVariableEndsARunbookOnlyIfItsErrorNamesIt(t *testing.T) {
	unbound := func(variable string) func(*harness.Sighting, *harness.TracedShell) {
		return func(_ *harness.Sighting, shell *harness.TracedShell) {
			shell.Commands = script{{Text: "fetch $" + variable, Unset: variable, Output: "r.sh: line 1: " + variable + ": unbound variable"}}
		}
	}
	for name, c := range map[string]struct {
		alter func(*harness.Sighting, *harness.TracedShell)
		want  bool
	}{
		"Python names it":     {func(*harness.Sighting, *harness.TracedShell) {}, true},
		"bash names it":       {unbound("BUCKET"), true},
		"bash names another":  {unbound("REGION"), false},
		"another error":       {func(_ *harness.Sighting, shell *harness.TracedShell) { shell.LastError = "OSError" }, false},
		"no failure":          {func(_ *harness.Sighting, shell *harness.TracedShell) { shell.Failed = false }, false},
		"another host":        {func(s *harness.Sighting, _ *harness.TracedShell) { s.Missing.Host = "m1" }, false},
		"a file of that name": {func(s *harness.Sighting, _ *harness.TracedShell) { s.Missing.Kind = harness.LacksFile }, false},
		"a typo":              {func(s *harness.Sighting, _ *harness.TracedShell) { s.Confirmed = nil }, false},
		"a script went on":    {func(s *harness.Sighting, _ *harness.TracedShell) { s.Line = "r.sh:1" }, false},
	} {
		seen := missing(harness.LacksVariable, "BUCKET")
		seen.Line = ""
		shell := harness.TracedShell{Failed: true, LastError: "KeyError: 'BUCKET'"}
		c.alter(&seen, &shell)
		if got := len(endingVariables(&harness.RunbookTrace{Sightings: []harness.Sighting{seen}}, shell)) > 0; got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestAStepFailsOnlyForItsOwnLack(t *testing.T) {
	aws := harness.Sighting{Missing: harness.Lack{Kind: harness.LacksProgram, Name: "aws", Step: 1, Place: "p.yml:1"}}
	unreached := func(program, host string) harness.Sighting {
		return harness.Sighting{Missing: harness.Lack{Kind: harness.LacksNetwork, Name: "vault", Host: host}, Program: program}
	}
	noRoute := harness.TracedStep{Output: "no route to vault"}
	for name, c := range map[string]struct {
		step harness.TracedStep
		seen harness.Sighting
		want bool
	}{
		"the same task on another host": {harness.TracedStep{Number: 2, Task: true, Place: "p.yml:1"}, aws, true},
		"another command at that place": {harness.TracedStep{Number: 2, Place: "p.yml:1"}, aws, false},
		"another error":                 {harness.TracedStep{Number: 1, Output: "mv: cannot move a"}, aws, false},
		"Ansible's ssh":                 {noRoute, unreached("ssh", ""), true},
		"a host's ssh":                  {noRoute, unreached("ssh", "m1"), false},
		"an unknown program":            {noRoute, unreached("", ""), false},
		"no error about the address":    {harness.TracedStep{}, unreached("ssh", ""), false},
		"an assertion of the answer":    {harness.TracedStep{Task: true, Command: "assert"}, missing(harness.LacksAnswer, "pause"), true},
		"a program named assert":        {harness.TracedStep{Command: "assert"}, missing(harness.LacksAnswer, "pause"), false},
	} {
		if got := stepFailedFor(c.step, c.seen); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
