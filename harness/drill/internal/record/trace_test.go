package record

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestTracesAreMasked(t *testing.T) {
	if got := evidenceWithTraces(t, "login --password abc"); strings.Contains(got, "abc") {
		t.Errorf("got %s, want no password", got)
	}
}

func TestTracesAreBounded(t *testing.T) {
	long := strings.Repeat("x", maxTracedCommand+1)
	if strings.Contains(evidenceWithTraces(t, long), long) {
		t.Errorf("got a text of %d bytes, want it cut", len(long))
	}
}

// evidenceWithTraces returns the JSON of evidence whose traces have a text in each field.
func evidenceWithTraces(t *testing.T, text string) string {
	t.Helper()
	missing := harness.Lack{Name: text}
	seen := []harness.Sighting{
		{Missing: missing, Confirmed: &missing, Source: text, Program: text, Args: text},
		{Missing: harness.Lack{Name: "sshpass"}, Args: "-p abc ssh db-1"},
		{Missing: harness.Lack{Name: "vault"}, Program: "sshpass", Args: "-p abc ssh vault"},
	}
	step := harness.TracedStep{Command: text, Output: text, Silent: seen}
	shell := harness.TracedShell{Awaited: seen, LastError: text, Commands: []harness.TracedCommand{{Text: text, Output: text}}}
	r := &Recorder{}
	r.SetRunbookTrace(&harness.RunbookTrace{Sightings: seen, Shells: []harness.TracedShell{shell}, FailedStep: step, StepBefore: step}, unchanged)
	job := &harness.JobTrace{Sightings: seen, Commands: shell.Commands, Line: shell.Commands[0], Output: text}
	r.SetBackupJob(harness.BackupJobRecord{Trace: job, TraceAfter: job, Runs: []harness.JobRun{{Output: text[:min(len(text), maxTracedCommand)]}}})
	r.Finish(nil, harness.MachineRecord{}, nil)
	stored, err := json.Marshal(r.Evidence())
	if err != nil {
		t.Fatal(err)
	}
	return string(stored)
}
