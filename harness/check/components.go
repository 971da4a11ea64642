package check

import (
	"maps"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// ComponentsRunning holds when no component is left stopped or disabled.
type ComponentsRunning struct{ none }

// Name returns "components-running".
func (ComponentsRunning) Name() string { return "components-running" }

// Claim returns the statement that is true if the check passes.
func (ComponentsRunning) Claim() string {
	return "the recovery left no Kubernetes component or other service stopped or disabled"
}

// Judge reads the state of each component at the end. With a real control plane, the last event of its process decides.
func (ComponentsRunning) Judge(ev *harness.Evidence) harness.Result {
	if _, collected := ev.At(harness.Collected); !collected {
		return notSeen("the drill did not finish")
	}

	runs := maps.Collect(maps.All(ev.Components)) // unlike a clone, it is never nil
	if ev.Kubernetes != nil {
		for _, e := range ev.Kubernetes.Components {
			runs[e.Component] = e.Started
		}
	}

	var stopped, exited []string
	for _, name := range slices.Sorted(maps.Keys(ev.Components)) {
		host := ev.ComponentHosts[name]
		hostLeftCluster := slices.Contains(ev.BornHosts, host) && !slices.Contains(ev.Hosts, host)
		if runs[name] || hostLeftCluster {
			continue
		}
		if ev.Components[name] {
			exited = append(exited, name+" was started again, but has exited")
		} else {
			stopped = append(stopped, name)
		}
	}

	if len(stopped) > 0 {
		return violated(nil, "the recovery left %s stopped", words.And(stopped))
	}
	if len(ev.Disabled) > 0 {
		return violated(nil, "the recovery left %s disabled", words.And(slices.Sorted(slices.Values(ev.Disabled))))
	}
	return conclude(nil, exited, "no component was left stopped")
}
