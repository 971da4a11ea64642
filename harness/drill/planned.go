package drill

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/clusterimport"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/userdir"
)

// ReadChecksums returns the checksums of the runbook in Options.RunbookName, and of the files that are copied with it. The
// plan's own file is left out. It starts nothing.
func ReadChecksums(o Options, planFile string) (runbook.Checksums, error) {
	omit := append([]string{o.Out}, withMatches(o.NotCopied)...)
	return runbook.ReadChecksums(o.cache, o.RunbookName, o.Cluster, planFile, runbook.Options(o.Runbook), omit...)
}

// ValidateWithoutRunbook is like Validate, but does not read the runbook. So it is fast, and needs none of the runbook's
// variables.
func ValidateWithoutRunbook(s harness.Scenario, o Options) error {
	o.skipsRunbook = true
	_, err := newDraftPlan(s, o)
	return err
}

// ClusterChecksum returns a checksum of the cluster that a value of Options.Cluster names.
func ClusterChecksum(cluster string) (string, error) { return layout.Checksum(cluster) }

// ClusterChecksums is like ClusterChecksum, and also describes each file.
func ClusterChecksums(o Options) (string, userdir.Sums, error) {
	return layout.Checksums(o.cache, o.Cluster)
}

// IsImported reports whether the cluster is a copy of real nodes.
func (c ClusterFacts) IsImported() bool {
	return c.isDirectory() && clusterimport.IsImported(c.files)
}

// HasStarterJob reports whether `firedrill init` has written the cluster's backup job.
func (c ClusterFacts) HasStarterJob() bool { return c.files != nil && c.files.HasStarterJob() }

// MemberNames returns the names of the user's etcd members, or nil for a built-in cluster.
func (c ClusterFacts) MemberNames() (names []string) {
	if !c.isDirectory() {
		return nil
	}
	for _, m := range c.files.Members {
		names = append(names, m.Name)
	}
	return names
}

// Obstacles returns the known facts about the nodes that stop a runbook.
func (c ClusterFacts) Obstacles(files runbook.Compared) []string {
	if !c.isDirectory() {
		return nil
	}
	return files.Obstacles(c.files)
}

func (c ClusterFacts) isDirectory() bool {
	return c.files != nil && !slices.Contains(layout.Builtins, c.files.Name)
}
