package render_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	checks "github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/document"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

func TestARelaxedLimitClosesNoRehearsal(t *testing.T) {
	type limits = reports.RehearsalLimits
	for check, c := range map[string]struct{ missed, stricter, relaxed limits }{
		"snapshot-whole":      {relaxed: limits{SkipHashCheck: true}},
		"within-rto":          {limits{MaxRestoreTime: 5}, limits{MaxRestoreTime: 4}, limits{MaxRestoreTime: 6}},
		"young-enough":        {limits{MaxAge: 5}, limits{MaxAge: 4}, limits{MaxAge: 6}},
		"enough-keys":         {limits{MinKeys: 5}, limits{MinKeys: 6}, limits{MinKeys: 4}},
		"revision-reached":    {limits{MinRevision: 5}, limits{MinRevision: 6}, limits{MinRevision: 4}},
		"right-cluster":       {limits{Member: "a"}, limits{Member: "a"}, limits{Member: "b"}},
		"verified-by-program": {limits{Verify: "./v"}, limits{Verify: "./v"}, limits{Verify: "true"}},
		"keys-expected": {
			limits{KeyChecksums: []string{"a", "b"}}, limits{KeyChecksums: []string{"c", "b", "a"}}, limits{KeyChecksums: []string{"a", "c"}},
		},
	} {
		rehearsal := func(verdict harness.Verdict, l limits) document.Document {
			findings := []harness.Finding{{Check: check, Kind: harness.Promise, Verdict: verdict}}
			return document.Document{Rehearsal: &reports.Rehearsal{Started: time.Now(), Verdict: verdict, Limits: &l, Findings: findings}}
		}
		failed := rehearsal(harness.Violated, c.missed)
		wantClosed(t, check+", the same", true, failed, rehearsal(harness.Held, c.missed))
		wantClosed(t, check+", stricter", true, failed, rehearsal(harness.Held, c.stricter))
		wantClosed(t, check+", relaxed", false, failed, rehearsal(harness.Held, c.relaxed))

		undecided := rehearsal(harness.Inconclusive, c.missed)
		wantClosed(t, check+", not tried", true, undecided, rehearsal(harness.Held, c.relaxed))
		undecided.Rehearsal.Phases.Recovered = 9
		wantClosed(t, check+", tried", false, undecided, rehearsal(harness.Held, c.relaxed))
	}
}

func TestARerunMustMeetTheMissedDeadline(t *testing.T) {
	drill := func(verdict harness.Verdict, outcome string, within, took int64) document.Document {
		r := memberLost("m1", verdict)
		r.Procedure = reports.Procedure{Outcome: outcome, Within: within}
		r.Moments[string(harness.ProcedureBegan)] = 6000
		r.Moments[string(harness.ProcedureEnded)] = 6000 + took
		return document.Document{Drill: &r}
	}
	late := drill(harness.Violated, "failed", 100, 100)
	slow := drill(harness.Held, "completed", 900, 101)

	wantClosed(t, "the same deadline", true, late, drill(harness.Held, "completed", 100, 90))
	wantClosed(t, "more time, which was not needed", true, late, drill(harness.Held, "completed", 900, 100))
	wantClosed(t, "more time, which was needed", false, late, slow)
	wantClosed(t, "the failed drill was in time", true, drill(harness.Violated, "completed", 100, 90), slow)
}

func TestALongerDeadlineClosesNoPolicy(t *testing.T) {
	for _, c := range []struct {
		before, after time.Duration
		closes        bool
	}{{0, 0, true}, {time.Hour, time.Minute, true}, {time.Minute, time.Hour, false}, {time.Minute, 0, false}, {0, time.Hour, false}} {
		failed := swept(3, false)
		failed.Sweep.Within = policy.Duration(c.before)
		failed.Runs[0].Verdict = harness.Violated
		failed.Runs[0].Failed = []string{"procedure-completed"}
		failed = failed.Assemble(failed.Runs)

		held := swept(3, false)
		held.Sweep.Within = policy.Duration(c.after)
		wantClosed(t, fmt.Sprint(c.before, ", then ", c.after), c.closes, document.Document{Sweep: &failed}, document.Document{Sweep: &held})
	}
}

func TestARepeatedPolicyMustMeetTheMissedDeadline(t *testing.T) {
	failed := swept(3, false)
	failed.Runs[0].Verdict = harness.Violated
	failed.Runs[0].Failed = []string{"procedure-completed"}
	failed.Runs[0].Within = 100
	failed = failed.Assemble(failed.Runs)

	for name, change := range map[string]func(*policy.Result){
		"a larger RTO": func(r *policy.Result) { r.Policy.Targets.RTO *= 2 },
		"a deadline":   func(r *policy.Result) { r.Sweep.Within = policy.Duration(time.Minute) },
	} {
		for took, closes := range map[int64]bool{0: false, 100: true, 101: false} {
			held := swept(3, false)
			change(&held)
			for i, run := range held.Runs {
				if run.Point == failed.Runs[0].Point {
					held.Runs[i].ProcedureTook = took
				}
			}
			wantClosed(t, fmt.Sprint(name, ", took ", took), closes, document.Document{Sweep: &failed}, document.Document{Sweep: &held})
		}
	}
}

func TestAReportHasTheRTOOfItsCheck(t *testing.T) {
	stored, err := checks.Store(harness.Promise, checks.OutageWithinLimit{Limit: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	if got := reports.New(&harness.Evidence{Checks: []harness.StoredCheck{stored}}, nil, nil, reports.Timings{}).RTO; got != 60_000 {
		t.Errorf("got an RTO of %d ms, want 60000", got)
	}
}
