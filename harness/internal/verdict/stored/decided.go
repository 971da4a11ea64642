package stored

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
)

// Decide returns a copy of the evidence with what Judge would derive from the exact output of programs: the missing dependencies
// of the runbook and of the backup job, and the limitations that may explain a failure. Storing these results instead of the
// traces and the exact output does not change the verdict.
func Decide(ev *harness.Evidence) harness.Evidence {
	traces := *ev
	traces.Unimitated = nil // Judge always adds the unsupported parts of manifests itself
	decided := *withLacks(&traces)

	decided.Limitations = slices.Clone(ev.Limitations)
	for i, l := range ev.Limitations {
		if mayExplain(&decided, l) {
			decided.Limitations[i].Terms = nil
		}
	}
	return decided
}
