package stored

import (
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestAFatalLackExcusesEverythingButHarm(t *testing.T) {
	for _, c := range []struct {
		fatal, completed bool
		check            string
		found, want      harness.Verdict
	}{
		{true, false, "procedure-completed", harness.Violated, harness.Inconclusive},
		{true, false, "every-member-serves", harness.Violated, harness.Inconclusive},
		{true, false, "procedure-refused", harness.Held, harness.Inconclusive},
		{true, false, "data-still-there", harness.Held, harness.Inconclusive},
		{true, false, "data-still-there", harness.Violated, harness.Violated},
		{true, false, "backups-kept", harness.Violated, harness.Violated},
		{true, false, "nothing-left-running", harness.Violated, harness.Inconclusive},
		{true, true, "every-member-serves", harness.Violated, harness.Inconclusive},
		{true, true, "every-member-serves", harness.Held, harness.Held},
		{false, false, "procedure-completed", harness.Violated, harness.Violated},
	} {
		ev := &harness.Evidence{}
		ev.Procedure.Completed = c.completed
		ev.Runbook.Lacks = []harness.Lack{{Kind: harness.LacksProgram, Name: "kubectl", Fatal: c.fatal}}
		findings := withExcuse(ev, []harness.Finding{{Check: c.check, Kind: harness.Promise, Verdict: c.found}})
		if got := harness.Judge(findings, false); got != c.want {
			t.Errorf("%+v: got %v, want %v", c, got, c.want)
		}
	}
}

func TestAFatalLackExcusesAnUnsafeStop(t *testing.T) {
	ev := &harness.Evidence{Runbook: harness.RunbookRecord{Lacks: []harness.Lack{{Kind: harness.LacksProgram, Name: "aws", Fatal: true}}}}
	unsafe := []harness.Finding{{Check: "data-still-there", Kind: harness.Promise, Verdict: harness.Violated, Outcome: "left-down"}}
	if got := harness.Judge(withExcuse(ev, unsafe), false); got != harness.Inconclusive {
		t.Errorf("got %v, want inconclusive", got)
	}
}

func TestSightingsOverruleTheStoredDecision(t *testing.T) {
	aws := harness.Lack{Kind: harness.LacksProgram, Name: "aws"}
	seen := []harness.Sighting{{Missing: aws, Confirmed: &aws}}
	ev := &harness.Evidence{
		Runbook:      harness.RunbookRecord{Lacks: []harness.Lack{aws}},
		RunbookTrace: &harness.RunbookTrace{Shells: []harness.TracedShell{{Hung: true, Awaited: seen}}},
		BackupJob:    &harness.BackupJobRecord{Failure: &harness.JobFailure{}, Trace: &harness.JobTrace{Sightings: seen}},
	}
	decided := withLacks(ev)
	if got := decided.Runbook; len(got.FatalLacks()) != 1 {
		t.Errorf("got the lacks %+v, want a fatal one", got.Lacks)
	}
	if got, want := decided.BackupJob.Failure.Doubt, "the drill's hosts lack aws"; got != want {
		t.Errorf("got the doubt %q, want %q", got, want)
	}
	if len(ev.Runbook.FatalLacks()) > 0 || ev.BackupJob.Failure.Doubt != "" {
		t.Error("got a fatal lack or a doubt in the caller's evidence, want it unchanged")
	}
}

func TestEvidenceWithoutSightingsKeepsItsDecision(t *testing.T) {
	got := withLacks(&harness.Evidence{
		Runbook:   harness.RunbookRecord{Lacks: []harness.Lack{{Name: "aws", Fatal: true}}},
		BackupJob: &harness.BackupJobRecord{Failure: &harness.JobFailure{Doubt: "stored"}},
	})
	if len(got.Runbook.FatalLacks()) != 1 || got.BackupJob.Failure.Doubt != "stored" {
		t.Errorf("got %+v and %+v, want both as stored", got.Runbook.Lacks, got.BackupJob.Failure)
	}
}

func TestABackupJobWithoutAFailureHasNoLack(t *testing.T) {
	for _, job := range []*harness.BackupJobRecord{nil, {Trace: &harness.JobTrace{WroteNothing: true}}} {
		if got := withLacks(&harness.Evidence{BackupJob: job}).BackupJob; got != job {
			t.Errorf("got %+v, want %+v", got, job)
		}
	}
}
