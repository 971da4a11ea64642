//go:build linux

package child

import (
	"bytes"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"syscall"
)

// Stat is a process of the host, as /proc/PID/stat shows it: see proc(5).
type Stat struct {
	PID, Parent, Group int
	Paused             bool
}

// StatOf returns the status of a process. ok is false if all its threads have exited, which implies that its files are closed.
func StatOf(pid int) (s Stat, ok bool) {
	text := readProc(pid, "stat")
	fields := strings.Fields(string(text[bytes.LastIndexByte(text, ')')+1:])) // skip the command name, which may contain spaces
	const state, parent, group, threads = 0, 1, 2, 17
	if len(fields) <= threads || (strings.ContainsAny(fields[state], "ZX") && fields[threads] <= "1") {
		return Stat{}, false
	}
	s = Stat{PID: pid, Paused: fields[state] == "T"}
	s.Parent, _ = strconv.Atoi(fields[parent])
	s.Group, _ = strconv.Atoi(fields[group])
	return s, true
}

// Args returns the command line of a process, which has at least one word.
func (s Stat) Args() []string {
	text := readProc(s.PID, "cmdline")
	return strings.Split(strings.TrimSuffix(string(text), "\x00"), "\x00")
}

// readProc returns a file of a process, or nothing if that has gone. The agent polls these files, and os.ReadFile needs three times
// as many system calls.
func readProc(pid int, name string) (text []byte) {
	fd, err := syscall.Open(fmt.Sprintf("/proc/%d/%s", pid, name), syscall.O_RDONLY|syscall.O_CLOEXEC, 0)
	if err != nil {
		return nil
	}
	defer func() { _ = syscall.Close(fd) }()

	var block [4096]byte
	for {
		n, _ := syscall.Read(fd, block[:])
		text = append(text, block[:max(0, n)]...)
		if n < len(block) {
			return text
		}
	}
}

// Processes returns the processes of the host that have not exited.
func Processes() (all []Stat) {
	entries, _ := os.ReadDir("/proc")
	for _, e := range entries {
		if pid, err := strconv.Atoi(e.Name()); err == nil {
			if s, ok := StatOf(pid); ok {
				all = append(all, s)
			}
		}
	}
	return all
}

// Family returns the PIDs of a process group's members and of their descendants.
func Family(group int) (pids []int) {
	all := Processes()
	for found := -1; found < len(pids); {
		found = len(pids)
		for _, s := range all {
			if (s.Group == group || slices.Contains(pids, s.Parent)) && !slices.Contains(pids, s.PID) {
				pids = append(pids, s.PID)
			}
		}
	}
	return pids
}
