package sections

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
)

// hazardAdvice says how to fix or accept the hazards of a strict drill, if they alone decided its verdict.
func hazardAdvice(r reports.Report, decisive *harness.Finding) (advice []Observation) {
	if decisive == nil || decisive.Kind != harness.Hazard {
		return nil
	}
	decides := func(f harness.Finding) bool { return f.CountsAsPromise(r.Strict) && f.Verdict == r.Verdict }
	if slices.ContainsFunc(r.Findings, func(f harness.Finding) bool { return decides(f) && f.Kind == harness.Promise }) {
		return nil
	}

	fixable := decisive.Verdict == harness.Violated && !isInherent(*decisive)
	if fixable && r.Cause == nil { // a cause has its own remedy
		remedy := strings.ReplaceAll(hazardRemedy(decisive.Check), "`", "")
		advice = append(advice, Observation{Name: "to do", Subject: words.Capital(remedy)})
	}

	var flags []string
	for _, f := range r.Findings {
		if decides(f) {
			flags = append(flags, "--accept-hazard "+f.Check)
		}
	}
	return append(advice, Observation{Name: "to accept", Subject: "pass " + strings.Join(flags, " ") + ", or use the accept-hazard list in the plan"})
}
