package workstation

import (
	"context"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
)

// called records a call that the script "observe" has reported.
func (r *runner) called(report realstep.Step) {
	for _, m := range r.workstation.layout.MembersAfterLoss() {
		if kind := kindOfCall(report.Key, strings.Fields(report.Command), m); m.Host == report.Host && kind != "" {
			r.procedure.Recorder.AddSupervisorCall(m.Host, kind)
		}
	}
}

// kindOfCall classifies a call as starting, restarting or stopping a member's etcd, or returns "" if it is unrelated. Observed
// programs other than systemctl and Docker all list or kill processes or containers, so they count as stopping.
func kindOfCall(program string, args []string, m layout.Member) harness.SupervisorCallKind {
	argv := append([]string{program}, args...)
	call := shellscan.Lookup(argv)
	var namesEtcd bool
	switch engine, isDocker := shellscan.ReadEngineCall(argv); {
	case isDocker && m.Container == nil:
		return ""
	case isDocker:
		namesEtcd = namesContainer(engine, m.Container)
	case program == "systemctl":
		namesEtcd = namesUnit(call, m.Unit) || (m.Container != nil && namesUnit(call, layout.DockerUnit))
	default:
		return harness.CallStop
	}
	var kind harness.SupervisorCallKind
	switch {
	case call.Subcommand == "status", call.Subcommand == "update": // runbooks mostly print the status, and test is-active
		return ""
	case call.Is(shellscan.Stops, shellscan.Kills, shellscan.Disables, shellscan.ShowsState), call.Subcommand == "show": // Ansible queries the state with show
		kind = harness.CallStop
	case call.Is(shellscan.Restarts):
		kind = harness.CallRestart
	case call.Is(shellscan.Starts):
		kind = harness.CallStart
	default:
		return ""
	}
	switch {
	case namesEtcd:
		return kind
	case kind == harness.CallStop:
		return ""
	}
	return harness.CallStart
}

func namesUnit(call shellscan.Call, unit string) bool {
	return slices.ContainsFunc(call.Operands(), func(pattern string) bool {
		matches, _ := path.Match(strings.TrimSuffix(pattern, ".service")+".service", unit) // a bad pattern matches nothing
		return matches
	})
}

// namesContainer reports whether a call can mean etcd's container. One without an operand means all, and an ID can be any.
func namesContainer(call shellscan.EngineCall, c *layout.Container) bool {
	name := c.Name
	if call.Compose && c.Compose != nil {
		name = c.Compose.Service
	}
	return name == "" || len(call.Operands) == 0 || slices.ContainsFunc(call.Operands, func(operand string) bool {
		return operand == name || (len(operand) >= shortID && strings.Trim(operand, "0123456789abcdef") == "")
	})
}

// shortID is the length of the IDs that docker prints.
const shortID = 12

// watchManifests records each host whose kubelet runs without etcd's manifest, until stop is called. The effects of steps
// miss that if one step also puts the manifest back.
func (r *runner) watchManifests(ctx context.Context) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var watchers sync.WaitGroup
	for _, h := range r.workstation.site.Hosts.Present() {
		watchers.Go(func() {
			// Unit is set under systemd and Docker, and while the kubelet is stopped.
			removed := func(etcd harness.EtcdState) bool { return !etcd.Manifest && etcd.Unit == "" }
			if _, err := h.AwaitEtcd(ctx, "the removal of the manifest", removed); err == nil {
				r.procedure.Recorder.AddSupervisorCall(h.Name(), harness.CallRemoveManifest)
			}
		})
	}
	return func() {
		cancel()
		watchers.Wait()
	}
}
