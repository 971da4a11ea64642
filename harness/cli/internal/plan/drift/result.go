package drift

import (
	"path/filepath"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/results"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/clusterimport"
)

// Result returns the form of a comparison that is stored, and printed as JSON.
func Result(dir string, diff clusterimport.Report) results.Diff {
	stored := func(findings []clusterimport.Finding) (all []results.DiffFinding) {
		for _, f := range findings {
			all = append(all, results.DiffFinding{Host: f.Host, Text: f.Text})
		}
		return all
	}
	return results.Diff{
		Time: time.Now().UTC(), Cluster: filepath.Clean(dir), Verdict: verdictOf(diff),
		Differences: stored(diff.Differences), Unread: stored(diff.Unread), Updated: stored(diff.Updated),
		Edits: stored(diff.Edits), Notes: stored(diff.Notes), NoJobRuns: diff.NoJobRuns, StarterJobWorks: diff.StarterJobWorks,
	}
}

func verdictOf(diff clusterimport.Report) results.DiffVerdict {
	switch {
	case len(diff.Differences) > 0:
		return results.DiffChanged
	case len(diff.Unread) > 0:
		return results.DiffIncomplete
	}
	return results.DiffUnchanged
}
