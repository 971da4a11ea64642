package workstation

import (
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
)

// lacksDistribution is the key with which files/firedrill.py reports a task that has failed because the hosts run Debian.
const lacksDistribution = "distribution"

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
