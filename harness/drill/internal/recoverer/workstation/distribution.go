package workstation

import (
	"fmt"
	"slices"
	"sync"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
)

// The keys with which files/firedrill.py reports a task.
const (
	lacksDistribution = "distribution"      // it has failed because the hosts run Debian
	skippedOnDebian   = "skipped-on-debian" // its condition excludes Debian
	supportsDebian    = "supports-debian"   // it belongs to a branch for Debian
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

// debianBranches collects the reports of tasks whose condition depends on the distribution. A report's Title identifies its playbook.
type debianBranches struct {
	mu      sync.Mutex
	reports []realstep.Step
}

func (b *debianBranches) add(report realstep.Step) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if !slices.Contains(b.reports, report) {
		b.reports = append(b.reports, report)
	}
}

// skipped returns the places of the skipped tasks in playbooks without a branch for Debian. It omits a module that has nothing
// to manage on the hosts.
func (b *debianBranches) skipped() (places []string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, task := range b.reports {
		isBranch := func(other realstep.Step) bool { return other.Key == supportsDebian && other.Title == task.Title }
		if task.Key == skippedOnDebian && shellscan.SystemProgramOf(task.Command) == "" && !slices.ContainsFunc(b.reports, isBranch) {
			places = append(places, placeOf(task.Place))
		}
	}
	return places
}

// recordSkippedOnDebian records the tasks that did not run, although they may on the user's nodes. Their effects are unknown,
// so they can explain any failure.
func (r *runner) recordSkippedOnDebian() {
	const reason = "Ansible skipped the task at %s, which is for another distribution than the drill's Debian; add Debian to its condition"
	for _, place := range r.branches.skipped() {
		r.procedure.Recorder.AddLimitation(harness.Limitation{Reason: fmt.Sprintf(reason, place)})
	}
}
