package render_test

import (
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// A result begins with a sentence for somebody who does not know etcd.
func TestTheFirstLineIsASentence(t *testing.T) {
	for want, change := range map[string]func(*reports.Report){
		"Data was rolled back to 1.8 s before the failure; service was down for 6.4 s; 237 writes were lost.": func(r *reports.Report) {
			r.Loss = &reports.Loss{LostWrites: 237, BackTo: 1800}
		},
		"No data was lost; service was not interrupted.": func(r *reports.Report) { r.Loss, r.Gaps = &reports.Loss{}, nil },
		"No data was lost; service did not recover. The drill failed.": func(r *reports.Report) {
			r.Loss, r.OutageOpen, r.Verdict = &reports.Loss{}, true, harness.Violated
		},
		"On m2, unsafe-no-fsync is true. No data was lost;": func(r *reports.Report) {
			r.Loss, r.Verdict = &reports.Loss{}, harness.Violated
			r.Findings = append(r.Findings, finding(harness.Promise, harness.Violated, "as-safe-as-before", "on m2, unsafe-no-fsync is true"))
		},
		"m1 serves a client without credentials. ": func(r *reports.Report) {
			r.Verdict = harness.Violated
			r.Findings = append(r.Findings, finding(harness.Promise, harness.Violated, "credentials-required", "m1 serves a client without credentials"))
		},
		"The drill was aborted because this machine was overloaded.": func(r *reports.Report) {
			r.Verdict = harness.Inconclusive
			r.Findings = append(r.Findings, finding(harness.Premise, harness.Inconclusive, "machine-kept-up", "a timer was late"))
		},
	} {
		r := restored()
		change(&r)
		if got := strings.Join(strings.Fields(render.Style{}.Summary(r)), " "); !strings.HasPrefix(got, want) {
			t.Errorf("it begins %.200q, want %q", got, want)
		}
	}
}
