//go:build linux

package cli

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
)

// processID identifies a process, even after its number was given to another.
type processID struct {
	pid     int
	started string
}

// runProcess is a living process.
type runProcess struct {
	processID
	parent    int
	command   string
	container string // the ID of the run's container that it is in, or ""
}

func (p runProcess) dir() string { return fmt.Sprint("/proc/", p.pid) }

// read returns a file of the process in /proc, or "" if the process has ended.
func (p runProcess) read(name string) string {
	text, _ := os.ReadFile(p.dir() + "/" + name)
	return string(text)
}

// readProcess returns false if the process has ended.
func readProcess(pid int) (runProcess, bool) {
	p := runProcess{pid: pid}

	// These are the fields of proc_pid_stat(5) after the name, which may contain anything.
	const state, parent, startTime = 0, 1, 19
	stat := p.read("stat")
	fields := strings.Fields(stat[strings.LastIndex(stat, ")")+1:])
	if len(fields) <= startTime || fields[state] == "Z" {
		return p, false
	}
	p.parent, _ = strconv.Atoi(fields[parent])
	p.started = fields[startTime]
	return p, true
}

// processes returns firedrill, its descendants, and the processes of its containers. It remembers them, so that it still
// finds them when they have become orphans.
func (r *markedRun) processes() (ours []runProcess) {
	containers := r.containerIDs()
	entries, err := os.ReadDir("/proc")
	r.must(err)

	all := map[int]runProcess{}
	for _, entry := range entries {
		pid, err := strconv.Atoi(entry.Name())
		if err != nil {
			continue
		}
		if p, lives := readProcess(pid); lives {
			all[pid] = p
		}
	}

	for _, p := range all {
		p.container = p.findContainer(containers)
		if p.container == "" && !r.descendsFromKnown(p, all) {
			continue
		}
		p.command = strings.TrimSpace(strings.ReplaceAll(p.read("cmdline"), "\x00", " "))
		r.known[p.processID] = true
		ours = append(ours, p)
	}
	return ours
}

// findContainer returns the one of these containers that the process is in, or "". Its ID is in the name of its cgroup.
func (p runProcess) findContainer(ids []string) string {
	if len(ids) == 0 {
		return ""
	}
	cgroup := p.read("cgroup")
	for _, id := range ids {
		if strings.Contains(cgroup, id) {
			return id
		}
	}
	return ""
}

// descendsFromKnown reports whether the process or one of its ancestors is known to belong to the run.
func (r *markedRun) descendsFromKnown(p runProcess, all map[int]runProcess) bool {
	for lives := true; lives; p, lives = all[p.parent] {
		if r.known[p.processID] {
			return true
		}
	}
	return false
}

// hostProcesses returns the processes in the run's containers.
func (r *markedRun) hostProcesses() []runProcess {
	return slices.DeleteFunc(r.processes(), func(p runProcess) bool { return p.container == "" })
}

// noneActive reports whether there is no process but the idle first process of a workstation, and names the others.
func noneActive(processes []runProcess) (bool, string) {
	var active []string
	for _, p := range processes {
		if p.command != "/bin/sleep infinity" {
			active = append(active, fmt.Sprintf("%.60s", p.command))
		}
	}
	return len(active) == 0, fmt.Sprintf("these processes run: %q", active)
}

// awaitNothingRuns waits until the hosts and the script have ended. It does not connect to the former listeners, because their
// addresses may belong to another program by now.
func (r *markedRun) awaitNothingRuns() {
	r.await("nothing runs any more", func() (bool, string) { return noneActive(r.processes()) })
}
