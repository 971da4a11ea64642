package clusterimport

import (
	"cmp"
	"fmt"
	"slices"
)

// bootKey is the fact of the baseline that says why etcd does not start at boot. It is empty if etcd does.
const bootKey = "boot-obstacle"

// disabledStates are the states of a unit file that does not start its unit at the next boot: see is-enabled in systemctl(1).
var disabledStates = []string{"disabled", "enabled-runtime", "linked", "linked-runtime", "masked", "masked-runtime"}

// findBoot finds out whether etcd would start after a reboot, as it does in a drill.
func (n *node) findBoot(units map[string]string) {
	unit := n.bootUnit(units)
	state := parseProperties(n.shell.ask(showUnitState, unit))["UnitFileState"]
	n.knowsBoot = state != ""

	switch {
	case slices.Contains(disabledStates, state):
		n.bootObstacle = unit + " is " + state
	case n.knowsBoot && n.etcd.dockerStart != "":
		// Only these two policies apply when the daemon starts: see "Start containers automatically" in Docker's manual.
		policy, _ := n.shell.try(showRestart, n.containerID)
		n.knowsBoot = policy.ok()
		if policy.ok() && policy.text() != "always" && policy.text() != "unless-stopped" {
			n.bootObstacle = fmt.Sprintf("its container's restart policy is %q", cmp.Or(policy.text(), "no"))
		}
	}
	if n.bootObstacle != "" {
		n.note("%s", n.describeBoot())
	}
}

// bootUnit returns the unit that must start at boot for etcd to start.
func (n *node) bootUnit(units map[string]string) string {
	const rke2 = "rke2-server.service"
	switch {
	case n.etcd.unit != "":
		return n.etcd.unit
	case n.etcd.dockerStart != "":
		return "docker.service"
	case units[rke2] != "":
		return rke2
	}
	return "kubelet.service"
}

func (n *node) describeBoot() string {
	if n.bootObstacle == "" {
		return "etcd starts at boot"
	}
	return "etcd does not start at boot, because " + n.bootObstacle
}

// compareBoot reports a change in whether etcd starts at boot. Without a record it is assumed to have started.
func (h hostComparison) compareBoot() decision {
	before, isRecorded := h.base.Facts[bootKey]
	obstacle := h.node.bootObstacle
	f := h.finding("%s", h.node.describeBoot())
	switch {
	case !h.node.knowsBoot:
		h.reportUnobserved(fact{noun: "whether etcd starts at boot"}, isRecorded)
		return leaveOpen
	case slices.Equal(before, items(obstacle)):
		if obstacle != "" {
			h.all.note(f)
		}
		return keepDirectory
	case obstacle != "" && h.all.options.Prefer != sideOfNodes:
		h.all.differ(f, "drills assume that etcd starts at boot: enable it on the node, or accept the difference with `--update --prefer nodes`")
		return leaveOpen
	}
	return h.all.decide(byNode, f)
}
