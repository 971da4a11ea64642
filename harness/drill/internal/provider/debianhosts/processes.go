package debianhosts

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
)

// etcdRunsAlone reports whether the etcd with this PID and its ancestors are all that runs in its container or its unit.
func (p *Provider) etcdRunsAlone(ctx context.Context, h harness.Host, pid int) (bool, error) {
	if m := p.layoutOf(h.Name()); m.Container == nil {
		list, err := output(ctx, h, "/usr/bin/ps", "-eww", "-o", "pid=,ppid=,state=,cgroup=")
		return runsAloneInUnit(list, m.Unit, pid), err
	}
	list, err := output(ctx, h, "/usr/bin/ps", "-e", "-o", "pid=,ppid=,state=,comm=")
	return runsAlone(list, pid), err
}

// runsAloneInUnit reports whether a unit has only a process and its ancestors. Each line of the list has a PID, its parent, its
// state and its control groups.
func runsAloneInUnit(list, unit string, pid int) bool {
	parents := map[int]int{}
	for line := range strings.Lines(list) {
		var id, parent int
		var state, groups string
		_, err := fmt.Sscan(line, &id, &parent, &state, &groups)
		names := strings.FieldsFunc(groups, func(r rune) bool { return strings.ContainsRune("/,;", r) })
		if err == nil && state != "Z" && slices.Contains(names, unit) {
			parents[id] = parent
		}
	}

	generations := 0
	for id := pid; parents[id] != 0; id = parents[id] {
		generations++
	}
	return generations > 0 && generations == len(parents)
}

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
