package drill

import (
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
)

// ReadChecksums returns the checksums of the runbook in Options.RunbookName, of the files that it uses, and of the cluster. The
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
