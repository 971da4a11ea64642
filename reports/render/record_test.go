package render_test

import (
	"bytes"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/document"
	"github.com/etcd-firedrill/firedrill/reports/policy"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

func TestRecord(t *testing.T) { golden(t, "record.html", recordPage(t), 0) }

func recordPage(t *testing.T) string {
	t.Helper()
	good, bad, drill, failed, played, sweep := goodRehearsal(), badRehearsal(), restored(), violated(), gameDay(), swept(5, true)
	again := violated() // as failed, a day later, when it held
	again.Drill, again.Started, again.Verdict, again.Findings = "2a2a", again.Started.AddDate(0, 0, 1), harness.Held, restored().Findings
	again.Gaps, again.OutageOpen = restored().Gaps, false
	old := reports.Report{Schema: 1, Drill: "01d", Scenario: "etcd-member-replace"} // says little
	var b bytes.Buffer
	err := render.RecordHTML(&b, render.Record{
		Exercises: []document.Document{
			{Rehearsal: &good}, {Rehearsal: &bad}, {Drill: &drill}, {Drill: &failed}, {Drill: &played}, {Sweep: &sweep}, {Drill: &old}, {Drill: &again},
		},
		Operator: "J. Doe", Procedures: map[string]string{"etcd-snapshot-restore": "etcd-disaster-recovery.md"},
	})
	if err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// A drill that left a step out says nothing about the document, so it does not settle what the document failed.
func TestSkippedStepsSettleNothing(t *testing.T) {
	failed, again := violated(), violated()
	again.Drill, again.Started, again.Verdict, again.Findings = "2a2a", again.Started.AddDate(0, 0, 1), harness.Held, restored().Findings
	for _, skipped := range [][]string{nil, {"clean the nodes"}} {
		again.Skipped = skipped
		var page bytes.Buffer
		if err := render.RecordHTML(&page, render.Record{Exercises: []document.Document{{Drill: &failed}, {Drill: &again}}}); err != nil {
			t.Fatal(err)
		}
		if settled := strings.Contains(page.String(), "passed when repeated"); settled != (skipped == nil) {
			t.Errorf("without the steps %q it is settled: %v", skipped, settled)
		}
		if skipped != nil && !strings.Contains(page.String(), "skipping: clean the nodes") {
			t.Error("the record does not name the step")
		}
	}
}

func TestRecordHasTheFiguresOfAPolicyWithoutTargets(t *testing.T) {
	sweep := sweptRunbook(1, 3)
	sweep.Policy.Targets = policy.Targets{}
	sweep.Sweep.Runbook.Disaster = ""
	sweep = sweep.Assemble(sweep.Runs)

	var page strings.Builder
	if err := render.RecordHTML(&page, render.Record{Exercises: []document.Document{{Sweep: &sweep}}}); err != nil {
		t.Fatal(err)
	}
	wantPhrases(t, body(page.String()), "A restore of 8.0 MiB took up to", "can lose 7 days", "<dt>Failure simulated</dt><dd>data-lost</dd>")
}

// planRecordPage returns the record of a plan whose drill has a long name.
func planRecordPage(t *testing.T) string {
	t.Helper()
	drill := restored()
	pass := document.Document{Drill: &drill}
	record := render.Record{Exercises: []document.Document{pass}, Operator: "sre"}
	record.Status.Answer = "NOT READY"
	record.Status.Drills = []render.RecordRow{
		{Name: "member-lost (kv2 is lost), booted replacement", State: "passed", When: "2026-11-25 20:14 UTC", Detail: "6.42 s", Exercise: pass.ID()},
		{Name: "quorum-lost with host-unreachable (kv1 survives), booted replacement", State: "never run", IsOpen: true},
	}

	var page strings.Builder
	if err := render.RecordHTML(&page, record); err != nil {
		t.Fatal(err)
	}
	return page.String()
}
