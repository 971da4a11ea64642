package drill

import (
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
)

// ReadChecksums returns the checksums of the runbook in Options.RunbookName, and of the files that it uses. The
// plan's own file is left out. It is for firedrill's own use, and starts nothing.
func ReadChecksums(o Options, planFile string) (runbook.Checksums, error) {
	omit := append([]string{o.Out}, withMatches(o.NotCopied)...)
	return runbook.ReadChecksums(o.RunbookName, o.Cluster, planFile, runbook.Options(o.Runbook), omit...)
}

// ValidateWithoutRunbook is like Validate, but does not read the runbook. So it is fast, and needs none of the runbook's
// variables. It is for firedrill's own use.
func ValidateWithoutRunbook(s harness.Scenario, o Options) error {
	o.skipsRunbook = true
	_, err := newDraftPlan(s, o)
	return err
}

// ClusterChecksum returns a checksum of the cluster that a value of Options.Cluster names. It is for firedrill's own use.
func ClusterChecksum(cluster string) (string, error) { return layout.Checksum(cluster) }
