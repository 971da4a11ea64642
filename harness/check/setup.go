package check

import (
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness"
)

// SetupSurvivesReboot is the hazard of a cluster that a reboot or a crash would have harmed even before the disaster.
type SetupSurvivesReboot struct{ none }

// Name returns "setup-survives-reboot".
func (SetupSurvivesReboot) Name() string { return "setup-survives-reboot" }

// Claim returns the statement that is true if the check passes.
func (SetupSurvivesReboot) Claim() string {
	return "before the disaster, each host would have started etcd with its data after a reboot or a crash"
}

// Judge reads the hosts' settings from before the disaster.
func (SetupSurvivesReboot) Judge(ev *harness.Evidence) harness.Result {
	if len(ev.Settings.Before.Hosts) == 0 {
		return notSeen("the hosts' settings before the disaster are unknown")
	}

	var wrong, missing []string
	for _, host := range ev.BornHosts {
		switch before, known := ev.Settings.Before.Hosts[host]; {
		case !known:
			missing = append(missing, "the settings of "+host+" before the disaster are unknown")
		case before.Problem != "":
			wrong = append(wrong, fmt.Sprintf("on %s %s", host, before.Problem))
		}
	}
	return conclude(wrong, missing, "each host would have started etcd again")
}
