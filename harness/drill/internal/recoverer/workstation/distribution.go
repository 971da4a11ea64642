package workstation

import (
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
)

// The keys with which files/firedrill.py reports a task.
const (
	lacksDistribution = "distribution"      // it has failed because the hosts run Debian
	skippedOnDebian   = "skipped-on-debian" // its condition excludes Debian, and the playbook has no branch for Debian
)

// failedForDistribution reports whether a task has failed whose module does not work on Debian.
func (r recorded) failedForDistribution() bool {
	return r.step.Kind == realstep.ModuleTask && r.record.Outcome == harness.StepFailed && shellscan.SystemProgramOf(r.step.Command) != ""
}

// recordOtherDistribution records that a task needs another distribution. Ansible then skips the rest of its block or play, so this
// explains a failure even if other tasks follow.
func (r *runner) recordOtherDistribution(place string) {
	const reason = "the task at %s needs another distribution than the drill's minimal Debian; make the playbook skip it, as with --arg=--skip-tags=TAG"
	r.procedure.Recorder.AddLimitation(harness.Limitation{Reason: fmt.Sprintf(reason, place)})
}

// recordSkippedOnDebian records that a task did not run, although it may on the user's nodes.
func (r *runner) recordSkippedOnDebian(place, module string) {
	if shellscan.SystemProgramOf(module) != "" {
		return // the hosts have nothing that it manages
	}
	const reason = "Ansible skipped the task at %s, which is for another distribution than the drill's Debian; add Debian to its condition"
	r.procedure.Recorder.AddLimitation(harness.Limitation{Reason: fmt.Sprintf(reason, place)})
}
