package status

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/results"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
)

// retentionChange describes a pass that left the tests of the backup job to a drill that no longer has them.
const retentionChange = "it now tests the backup job's retention"

// requiresRetention reports whether a planned drill must run the backup job among old backups, and while etcd is down.
func (p *Plan) requiresRetention(planned *reports.Report) bool {
	return p.RetentionDrill == "" || p.RetentionDrill == titleOf(planned)
}

// hasFailedWithRetention reports whether the newest of a drill's runs that had those tests was violated. Only a pass that has
// them too can replace it.
func hasFailedWithRetention(newestFirst []*results.Run) bool {
	for _, run := range newestFirst {
		b := run.Drill.Batch
		if b != nil && !b.OmitsRetention && run.Verdict() != harness.Inconclusive {
			return run.Verdict() == harness.Violated
		}
	}
	return false
}

// FailedWithRetention returns the titles of the stored drills that must be repeated with the tests of the backup job.
func FailedWithRetention(stored *results.Collection) (titles []string) {
	runs := map[string][]*results.Run{}
	for _, run := range slices.Backward(stored.Runs) {
		if run.Drill != nil {
			title := titleOf(run.Drill)
			runs[title] = append(runs[title], run)
		}
	}
	for title, newestFirst := range runs {
		if hasFailedWithRetention(newestFirst) {
			titles = append(titles, title)
		}
	}
	return titles
}
