package sections

import (
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
)

// assumedOf returns a drill's assumptions as one entry.
func assumedOf(r reports.Report) string { return strings.Join(r.Assumed, "; ") }

// addAssumed adds the assumptions to a header. In a pass they replace the warning about another etcd, which is one of them.
func addAssumed(result *Result, r reports.Report) {
	result.Assumed = assumedOf(r)
	result.Assumptions = r.Assumed
	if r.Verdict == harness.Held && result.Assumed != "" {
		result.OtherEtcd = ""
	}
}
