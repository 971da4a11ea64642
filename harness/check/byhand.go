package check

import (
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
)

// These checks are for manual recoveries, by a runbook or by a team. A documented procedure cannot make these mistakes.

// ManifestsSound holds when a kubelet would run the same etcd from the manifests on each host, now and after a restart.
type ManifestsSound struct {
	none
	// Units is true if etcd runs as a systemd unit, and not as a static Pod.
	Units bool `json:",omitempty"`
	// Containers is true if etcd runs in Docker.
	Containers bool `json:",omitempty"`
}

// Name returns "manifests-sound".
func (ManifestsSound) Name() string { return "manifests-sound" }

// Claim returns the statement that is true if the check passes.
func (c ManifestsSound) Claim() string {
	if c.Containers {
		return "on each host a unit or a restart policy starts etcd's container at boot, and a new container would get the same settings"
	}
	if c.Units {
		return "on each host etcd runs from an enabled unit, and the next boot starts it with the same settings"
	}
	return "each host has one etcd manifest that a kubelet accepts, and keeps etcd's data on its own disk"
}

// Judge reads the reports of the hosts' agents. It leaves a problem from before the disaster to SetupSurvivesReboot.
func (c ManifestsSound) Judge(ev *harness.Evidence) harness.Result {
	files := "manifests"
	if c.Units {
		files = "units"
	} else if c.Containers {
		files = "containers"
	}

	var wrong []string
	seen := 0
	for _, h := range ev.Site {
		if slices.Contains(ev.Hosts, h.Host) {
			seen++
		}
		if h.Problem != "" && !ev.Settings.HadProblem(h) {
			wrong = append(wrong, fmt.Sprintf("on %s %s", h.Host, h.Problem))
		}
	}

	var missing []string
	if seen == 0 || seen < len(ev.Hosts) {
		missing = append(missing, fmt.Sprintf("the %s of only %d of %d hosts were read", files, seen, len(ev.Hosts)))
	}
	if slices.ContainsFunc(ev.Site, ev.Settings.HadProblem) {
		return conclude(wrong, missing, "the %s have only a problem that existed before the disaster", files)
	}
	return conclude(wrong, missing, "the %s are valid on %s", files, strings.Join(ev.Hosts, ", "))
}

// NothingLeftRunning holds when no process that the recovery left running stopped an etcd or a host later, or still may.
type NothingLeftRunning struct{ none }

// Name returns "nothing-left-running".
func (NothingLeftRunning) Name() string { return "nothing-left-running" }

// Claim returns the statement that is true if the check passes.
func (NothingLeftRunning) Claim() string {
	return "the recovery left no background process that stopped, or could still stop, etcd or a host"
}

// Judge looks for anything that was stopped after the recovery, and for jobs that still ran in the end.
func (NothingLeftRunning) Judge(ev *harness.Evidence) harness.Result {
	ended, ok := ev.At(harness.ProcedureEnded)
	if !ok {
		return notSeen("the end of the recovery was not recorded")
	}
	left := ev.Procedure.Left
	if len(left) == 0 {
		return held("nothing was left running")
	}

	var programs, stillRunning []string
	for _, l := range left {
		programs = append(programs, l.String())
		if l.Ended == 0 {
			stillRunning = append(stillRunning, l.String())
		}
	}

	var harm []string
	for _, e := range ev.Exits {
		if e.At > ended && e.Asked {
			harm = append(harm, fmt.Sprintf("etcd on %s was stopped at %.1f s", e.Host, e.At.Seconds()))
		}
	}
	for _, p := range ev.Power {
		if p.At > ended && !p.On {
			harm = append(harm, fmt.Sprintf("%s was powered off at %.1f s", p.Host, p.At.Seconds()))
		}
	}

	switch {
	case len(harm) > 0:
		return violated(slices.Concat(harm, programs), "after the recovery had ended, %s; the recovery had left these processes running: %s",
			harm[0], strings.Join(programs, "; "))
	case len(stillRunning) > 0:
		return notSeen("the recovery left a process running, and its effect was not seen before the drill ended: %s", strings.Join(stillRunning, "; "))
	}
	return held("%s kept running after the recovery, but exited without stopping etcd or a host", strings.Join(programs, "; "))
}

// EndpointsComplete holds when clients know the endpoint of every member. If they know only one and that one is lost, they
// have an outage although the cluster serves.
type EndpointsComplete struct{ none }

// Name returns "endpoints-complete".
func (EndpointsComplete) Name() string { return "endpoints-complete" }

// Claim returns the statement that is true if the check passes.
func (EndpointsComplete) Claim() string { return "clients were given the endpoints of all members" }

// Judge compares the endpoints that clients were given with the members.
func (EndpointsComplete) Judge(ev *harness.Evidence) harness.Result {
	announced := ev.Procedure.Announced
	views, _ := finalViews(ev, ev.Hosts)
	if len(announced) == 0 || len(views) == 0 {
		return notSeen("the clients' endpoints or the member list were not recorded")
	}

	var unknown []string
	for _, v := range views {
		if !slices.Contains(announced, v.Host) {
			unknown = append(unknown, v.Host)
		}
	}
	if len(unknown) > 0 {
		return violated(nil, "clients have the endpoints of %s, but not of %s", strings.Join(announced, ", "), strings.Join(unknown, ", "))
	}
	return held("%s", strings.Join(announced, ", "))
}
