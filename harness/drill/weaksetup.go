package drill

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/trial"
)

// reportWeakSetup adds a hazard if a host has a problem before the disaster.
func (d *drill) reportWeakSetup(before harness.Settings) {
	for _, host := range before.Hosts {
		if host.Problem != "" {
			d.reviseChecks(setupWasWeak)
			return
		}
	}
}

// allowForManualStart prepares the post-recovery tests of a cluster whose etcd still does not start at boot.
func (d *drill) allowForManualStart(ev *harness.Evidence) {
	if hasOldProblem(ev, harness.ProblemRestartPolicy) {
		d.reviseChecks(startedByHand)
		d.recorder.AddAssumption("a manual start after each reboot")
	}
}

// whyNoReboot returns why a post-recovery test might fail after any recovery, or "".
func whyNoReboot(spec harness.TrialSpec, ev *harness.Evidence) string {
	if spec == (trial.RestartEveryHost{}).Spec() && wasAlwaysVolatile(ev) {
		return "etcd's data was not on a persistent disk even before the disaster"
	}
	return ""
}

// wasAlwaysVolatile reports whether a reboot would have lost a host's data even before the disaster.
func wasAlwaysVolatile(ev *harness.Evidence) bool {
	inPod := func(h harness.SiteHost) bool { return h.VolatileData && ev.Settings.HadProblem(h) }
	return hasOldProblem(ev, harness.ProblemVolatile) || slices.ContainsFunc(ev.Site, inPod)
}

// hasOldProblem reports whether a host still has a problem of this kind from before the disaster.
func hasOldProblem(ev *harness.Evidence, kind harness.ProblemKind) bool {
	return slices.ContainsFunc(ev.Site, func(h harness.SiteHost) bool { return h.ProblemKind == kind && ev.Settings.HadProblem(h) })
}
