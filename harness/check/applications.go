package check

import (
	"fmt"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
)

// ApplicationsWorked holds when every declared application worked before the fault.
type ApplicationsWorked struct{ none }

// Name returns "applications-worked".
func (ApplicationsWorked) Name() string { return "applications-worked" }

// Claim returns the statement that is true if the check passes.
func (ApplicationsWorked) Claim() string { return "every application worked before the fault" }

// Judge evaluates the applications' last health checks before the fault.
func (ApplicationsWorked) Judge(ev *harness.Evidence) harness.Result {
	result := judgeApplications(ev, harness.BeforeStrike, "before the fault")
	if result.Verdict == harness.Violated { // a precondition is met or not, and never violated
		return notSeen("%s", result.Detail)
	}
	return result
}

// ApplicationsWork holds when every declared application works after the recovery.
type ApplicationsWork struct{ none }

// Name returns "applications-work".
func (ApplicationsWork) Name() string { return "applications-work" }

// Claim returns the statement that is true if the check passes.
func (ApplicationsWork) Claim() string { return "every application works after the recovery" }

// Judge evaluates the applications' health checks after the recovery.
func (ApplicationsWork) Judge(ev *harness.Evidence) harness.Result {
	return judgeApplications(ev, harness.AfterRecovery, "after the recovery")
}

// ApplicationsSurviveReboot holds when every declared application works after etcd's hosts were powered off and on.
type ApplicationsSurviveReboot struct{}

// Name returns "applications-survive-reboot".
func (ApplicationsSurviveReboot) Name() string { return "applications-survive-reboot" }

// Claim returns the statement that is true if the check passes.
func (ApplicationsSurviveReboot) Claim() string {
	return "every application works after a power failure of etcd's hosts"
}

// Needs returns the restart of every host.
func (ApplicationsSurviveReboot) Needs() []harness.TrialSpec {
	return []harness.TrialSpec{{Name: "restart-every-host"}}
}

// Judge evaluates the applications' health checks after the restart test.
func (c ApplicationsSurviveReboot) Judge(ev *harness.Evidence) harness.Result {
	if tried, ran := ev.Trial(c.Needs()[0]); !ran {
		return notSeen("the power failure test was skipped: %s", tried.Reason)
	}
	return judgeApplications(ev, harness.AfterPowerCuts, "after the power failures")
}

func judgeApplications(ev *harness.Evidence, stage harness.ApplicationStage, when string) harness.Result {
	if len(ev.Applications) == 0 {
		return notSeen("no application was checked")
	}

	var down, unseen, up []string
	for _, app := range ev.Applications {
		switch w := app.Wait(stage); {
		case w == nil:
			unseen = append(unseen, fmt.Sprintf("the drill did not wait for the application %s %s", app.Name, when))
		case w.Status == harness.ApplicationUp && mayHaveWaitedForRevision(ev.RevisionGap, app, *w):
			unseen = append(unseen, fmt.Sprintf("the revision went backwards, and the application %s was not yet confirmed to work when the drill's own "+
				"writes passed the old revision, which can take hours in production; restore with --bump-revision", app.Name))
		case w.Status == harness.ApplicationUp:
			up = append(up, strings.TrimSuffix(app.Name+" passed its check: "+w.Text, ": "))
		case w.Status == harness.ApplicationDown:
			detail := fmt.Sprintf("the application %s does not work %s: %s (waited %.0f s)", app.Name, when, w.Text, (w.Until - w.From).Seconds())
			if d, explains := delayOfApplication(ev, w.From, w.Until); explains {
				unseen = append(unseen, perhapsBecause(d, detail).Detail)
			} else {
				down = append(down, detail)
			}
		default:
			unseen = append(unseen, fmt.Sprintf("the application %s was not evaluated %s: %s", app.Name, when, w.Text))
		}
	}
	return conclude(down, unseen, "%s", strings.Join(up, "; "))
}

// mayHaveWaitedForRevision reports whether the application was not yet working when the drill's own writes brought the revision
// back to its value before the restore. The application may then have recovered only because of those writes.
func mayHaveWaitedForRevision(gap *harness.RevisionGap, app harness.ApplicationRecord, w harness.ApplicationWait) bool {
	if gap == nil || w.Stage != harness.AfterRecovery {
		return false
	}
	if gap.Closed == 0 || gap.Closed > w.Until {
		return false
	}

	worked := false
	for _, state := range app.States {
		if state.At <= gap.Closed {
			worked = state.Status == harness.ApplicationUp
		}
	}
	return !worked
}
