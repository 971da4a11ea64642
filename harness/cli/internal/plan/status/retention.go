package status

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/results"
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
		if !run.Drill.Batch.OmitsRetention && run.Verdict() != harness.Inconclusive {
			return run.Verdict() == harness.Violated
		}
	}
	return false
}

// FailedWithRetention returns the titles of the stored drills that must be repeated with the tests of the backup job. Only a pass
// on the same cluster ends that, so the titles include all those for which the status of any plan requires the tests.
func FailedWithRetention(stored *results.Collection) (titles []string) {
	type key struct{ title, cluster string }
	runs := map[key][]*results.Run{}
	for _, run := range slices.Backward(stored.Runs) {
		if r := run.Drill; r != nil && r.Batch != nil && r.Batch.Plan != "" {
			drill := key{title: titleOf(r), cluster: r.Batch.Cluster}
			runs[drill] = append(runs[drill], run)
		}
	}
	for drill, newestFirst := range runs {
		if hasFailedWithRetention(newestFirst) {
			titles = append(titles, drill.title)
		}
	}
	return titles
}
