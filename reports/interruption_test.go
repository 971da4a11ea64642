package reports_test

import (
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
)

func TestInterruptionOutcomesAreClassified(t *testing.T) {
	const second = "step 5 (take a snapshot, again) on m1 was not done; at last it printed: "
	for name, c := range map[string]struct {
		record   harness.InterruptionRecord
		failed   string
		findings []harness.Finding
		want     reports.InterruptionOutcome
		detail   string
	}{
		"every promise holds": {
			record: harness.InterruptionRecord{Step: 2, At: time.Second}, findings: []harness.Finding{{Kind: harness.Promise, Verdict: harness.Held}},
			want: reports.Converges,
		},
		"the second run fails": {
			record: harness.InterruptionRecord{Step: 2, At: time.Second}, failed: second + `{"level":"info","ts":"2026-12-22T19:30:04Z","msg":"created temporary db file","path":"/root"}` + "\nbefore that:\nmore",
			findings: []harness.Finding{{Kind: harness.Promise, Verdict: harness.Violated}, {Check: "data-still-there", Kind: harness.Promise, Verdict: harness.Held}},
			want:     reports.DataStillThere, detail: "in the second run step 2 (take a snapshot) on m1 was not done; at last it printed: created temporary db file",
		},
		"a second restore undoes new writes": {
			record:   harness.InterruptionRecord{Step: 2, At: time.Second},
			findings: []harness.Finding{{Kind: harness.Promise, Verdict: harness.Violated}, {Check: "data-still-there", Kind: harness.Promise, Verdict: harness.Held, Outcome: harness.WritesLost}},
			want:     reports.WritesLost, detail: "the cluster is running, but has lost acknowledged writes",
		},
		"an installation fails": {
			record: harness.InterruptionRecord{Step: 2, At: time.Second}, findings: []harness.Finding{{Kind: harness.Promise, Verdict: harness.Violated, Detail: "no"}},
			want: reports.NoDataYet, detail: "no",
		},
		"a promise could not be judged": {
			record: harness.InterruptionRecord{Step: 2, At: time.Second}, findings: []harness.Finding{{Kind: harness.Promise, Detail: "busy"}, {Check: "data-still-there", Kind: harness.Promise, Verdict: harness.Held}},
			want: reports.NotSeen, detail: "busy",
		},
		"the data are gone": {
			record: harness.InterruptionRecord{Step: 2, At: time.Second}, findings: []harness.Finding{{Check: "data-still-there", Kind: harness.Promise, Verdict: harness.Violated, Detail: "gone"}},
			want: reports.DataLost,
		},
		"nobody saw where the data are": {
			record: harness.InterruptionRecord{Step: 2, At: time.Second}, findings: []harness.Finding{{Kind: harness.Promise, Verdict: harness.Violated, Detail: "no"}, {Check: "data-still-there", Kind: harness.Promise}},
			want: reports.NotSeen, detail: "no",
		},
		"a premise was not met": {
			record: harness.InterruptionRecord{Step: 2, At: time.Second}, findings: []harness.Finding{{Kind: harness.Premise, Detail: "quorum was kept"}, {Check: "data-still-there", Kind: harness.Promise, Verdict: harness.Held}},
			want: reports.NotSeen, detail: "quorum was kept",
		},
		"it ended before": {
			record: harness.InterruptionRecord{Step: 2}, findings: []harness.Finding{{Kind: harness.Promise, Verdict: harness.Held}},
			want: reports.NotSeen, detail: "the recovery ended before the interruption",
		},
		"the step was too fast": {
			record: harness.InterruptionRecord{Step: 2, At: time.Second, After: time.Second, Late: true}, findings: []harness.Finding{{Kind: harness.Promise, Verdict: harness.Held}},
			want: reports.NotSeen, detail: "the step had ended before it could be stopped",
		},
	} {
		ev := &harness.Evidence{Interruption: &c.record, Procedure: harness.ProcedureRecord{Completed: c.failed == "", Failed: c.failed}}
		ev.Steps = []harness.StepRecord{{Number: 5, Name: "take a snapshot, again"}}
		got := reports.New(ev, c.findings, nil, reports.Timings{}).Interruption
		if got.Outcome != c.want || got.Detail != c.detail {
			t.Errorf("%s: %s: %q, want %s: %q", name, got.Outcome, got.Detail, c.want, c.detail)
		}
	}
}

func TestDrillsThatFailAlikeShareATableAndAReason(t *testing.T) {
	all := reports.CountInterrupted([]reports.Report{
		{Interruption: &reports.Interruption{Step: 1, Outcome: reports.NoDataYet, Detail: "late, after 6 attempts"}},
		{EtcdVersion: "3.7.4", Interruption: &reports.Interruption{Step: 1, Power: true, Outcome: reports.NoDataYet, Detail: "late, after 1 attempt"}},
	})
	if len(all) != 1 || all[0].Etcd != "3.7.4" || len(all[0].Steps[0].Why) != 1 {
		t.Errorf("%+v", all)
	}
}
