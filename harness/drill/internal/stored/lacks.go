package stored

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/derived"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/lack"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

// withLacks returns a copy of the evidence with the missing dependencies and the backup job's failed line derived from its
// traces. Evidence from older releases has no traces, and keeps its stored list.
func withLacks(ev *harness.Evidence) *harness.Evidence {
	decided := *ev
	if ev.RunbookTrace != nil {
		decided.Runbook.Lacks = lack.WithoutOverrides(ev, lack.OfRunbook(ev.RunbookTrace, ev.Steps))
	}
	decided.Runbook.Lacks = slices.Concat(decided.Runbook.Lacks, lack.OfManifests(ev))

	decided.BackupJob = derived.JobFaults(ev.BackupJob)
	if ev.BackupJob != nil && ev.BackupJob.Trace != nil && ev.BackupJob.Failure != nil {
		job := *decided.BackupJob
		failure := *job.Failure
		failure.Doubt, failure.OffPath = lack.OfJob(job)
		job.Failure = &failure
		decided.BackupJob = &job
	}
	return &decided
}

// excuseLacks makes violations inconclusive if a dependency that the runbook may have needed was missing. It changes nothing if
// the runbook completed and the drill passed.
func excuseLacks(ev *harness.Evidence, findings []harness.Finding) []harness.Finding {
	var names []string
	for _, l := range ev.Runbook.FatalLacks() {
		if name := lack.Describe(l); !slices.Contains(names, name) {
			names = append(names, name)
		}
	}

	if len(names) == 0 || (ev.Procedure.Completed && harness.Judge(findings, ev.Strict) == harness.Held) {
		return findings
	}
	return excuseAllBut(unexplainedByLacks(ev), findings, "the runbook", "the drill's machines lack "+words.And(names))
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

// HasFatalLack reports whether a dependency that the drill's machines lack may have prevented the recovery.
func HasFatalLack(ev *harness.Evidence) bool { return len(withLacks(ev).Runbook.FatalLacks()) > 0 }
