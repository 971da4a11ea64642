package stored

import (
	"archive/zip"
	"os"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

// beforeTrials returns the evidence of a released drill without its trials.
func beforeTrials(t *testing.T, name string) *harness.Evidence {
	t.Helper()
	files, err := zip.OpenReader("../../../drill/testdata/released/" + name + ".zip")
	if err != nil {
		t.Fatal(err)
	}
	defer files.Close()
	dir := t.TempDir()
	if err := os.CopyFS(dir, files); err != nil {
		t.Fatal(err)
	}
	ev, done, err := Open(dir, t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = done() })
	ev.Trials = nil
	ev.Machine = harness.MachineRecord{}
	return ev
}

func TestACauseIsCertainOnlyIfNoTrialCanChangeIt(t *testing.T) {
	t.Parallel()
	asStored := func(*harness.Evidence) {}
	for _, c := range []struct {
		name, drill, want string
		change            func(*harness.Evidence)
	}{
		{"a sound runbook", "b4bb7dd-real-job", "", asStored},
		{"a lack of the machines", "b4bb7dd-real-lack", "", asStored},
		{"a failed restore", "b4bb7dd-real-cause", "restore-failed", asStored},
		{"a start without details", "b4bb7dd-real-cause", "restore-failed", func(ev *harness.Evidence) { ev.Starts[0].EtcdStart = nil }},
		{"a background job", "b4bb7dd-real-cause", "", func(ev *harness.Evidence) {
			ev.Procedure.Left = []harness.LeftRunning{{Command: "sleep 60"}}
		}},
		{"a forced start", "b4bb7dd-real-cause", "", func(ev *harness.Evidence) { ev.Starts[0].Forced = true }},
		{"only a long outage", "b4bb7dd-real-job", "", func(ev *harness.Evidence) {
			promise(t, ev, check.OutageWithinLimit{Limit: time.Millisecond})
		}},
	} {
		ev := beforeTrials(t, c.drill)
		c.change(ev)
		got := ""
		if cause := CertainCause(*ev); cause != nil {
			got = cause.ID
		}
		if got != c.want {
			t.Errorf("%s: got the cause %q, want %q", c.name, got, c.want)
		}
	}
}

func TestARecoveryThatStoppedNeedsNoTrialsWithoutADiagnosis(t *testing.T) {
	t.Parallel()
	ev := beforeTrials(t, "b4bb7dd-real-job")
	ev.Steps, ev.Effects = nil, nil
	ev.Procedure.Completed, ev.Procedure.Failed = false, "r.sh:1 failed"
	ev.Procedure.Failure = &harness.StepFailure{Place: "r.sh:1", Command: "mv a b", ExitCode: 1, Output: "mv: cannot stat 'a'"}
	if cause := CertainCause(*ev); cause == nil || cause.ID != "" || cause.Check != "procedure-completed" {
		t.Errorf("got %+v, want only the check procedure-completed", cause)
	}
}

func promise(t *testing.T, ev *harness.Evidence, c harness.Check) {
	t.Helper()
	entry, err := check.Store(harness.Promise, c)
	if err != nil {
		t.Fatal(err)
	}
	ev.Checks = append(ev.Checks, entry)
}

func TestOnlyAViolatedProcedureCountsAsFailed(t *testing.T) {
	for _, f := range []harness.Finding{{Check: "procedure-completed", Verdict: harness.Held}, {Check: "members-are", Verdict: harness.Violated}} {
		if failedProcedure(f) {
			t.Errorf("%+v: got a failed procedure, want none", f)
		}
	}
}
