package stored

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/internal/verdict/lack"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// withLacks returns a copy of the evidence with the missing dependencies and the backup job's failed line derived from its
// traces. Evidence from older releases has no traces, and keeps its stored list.
func withLacks(ev *harness.Evidence) *harness.Evidence {
	decided := *ev
	if ev.RunbookTrace != nil {
		decided.Runbook.Lacks = lack.WithoutOverrides(ev, lack.OfRunbook(ev.RunbookTrace, ev.Steps))
	}
	decided.Runbook.Lacks = slices.Concat(decided.Runbook.Lacks, lack.OfManifests(ev))

	decided.BackupJob = judgedJob(ev.BackupJob)
	return &decided
}

// missingDependency excuses a runbook that did not pass, if a dependency that it may have needed was missing.
func missingDependency(ev *harness.Evidence, verdict harness.Verdict) *excuse {
	names := describeFatal(ev.Runbook.Lacks)
	if len(names) == 0 || hasPassed(ev, verdict) {
		return nil
	}
	return &excuse{subject: "the runbook", reason: "the drill's machines lack " + words.And(names), unexplained: unexplainedByLacks(ev)}
}

// describeFatal names the missing dependencies that a runbook or a backup job may have needed, each once.
func describeFatal(lacks []harness.Lack) (names []string) {
	for _, l := range lacks {
		if name := lack.Describe(l); l.Fatal && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// unexplainedByLacks returns the checks whose violation the missing dependencies cannot explain: permanent harm, and the
// results of work that was done before the first dependency was needed.
func unexplainedByLacks(ev *harness.Evidence) []string {
	names := slices.Clone(permanentHarm)
	earlier := lack.Before(ev)
	if earlier.Service {
		names = append(names, check.EveryMemberServes{}.Name(), check.ServiceRestored{}.Name())
	}
	if earlier.Data {
		names = append(names, check.CutAtSnapshot{}.Name(), check.CutAtSurvivor{}.Name(), check.NothingLost{}.Name(), harness.WritesLost)
	}
	return names
}
