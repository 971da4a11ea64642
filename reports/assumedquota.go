package reports

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports/internal/diagnosis"
)

// assumedQuota says how a full quota differed from one in production.
func assumedQuota(ev *harness.Evidence) string {
	var parts []string
	if quota := diagnosis.ReducedQuota(ev); quota != "" {
		parts = append(parts, quota)
	}
	if slices.ContainsFunc(ev.QuotaStruck, func(v harness.MemberView) bool { return 2*v.DBInUse < v.DBSize }) {
		parts = append(parts, "a history that was already compacted, so the recovery's own compaction was not tested")
	}
	return strings.Join(parts, ", and ")
}
