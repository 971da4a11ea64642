package debianhosts

import (
	"fmt"
	"strings"
)

// runsAlone reports whether a process and its ancestors are all that its container's command still runs. Health checks do not
// count, because they descend directly from containerd's shim. Each line of the list has a PID, its parent, its state and its name.
func runsAlone(list string, pid int) bool {
	parents := map[int]int{}
	children := map[int]int{}
	for line := range strings.Lines(list) {
		var id, parent int
		var state, name string
		_, err := fmt.Sscan(line, &id, &parent, &state, &name)
		if err == nil && state != "Z" && name != "containerd-shim" {
			parents[id] = parent
			children[parent]++
		}
	}

	if parents[pid] == 0 || children[pid] > 0 {
		return false
	}
	for ancestor := parents[pid]; parents[ancestor] != 0; ancestor = parents[ancestor] {
		if children[ancestor] > 1 {
			return false
		}
	}
	return true
}
