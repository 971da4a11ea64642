//go:build linux

package eviction

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// Rule reports whether a process should be killed. proc is its directory, /proc/<pid>.
type Rule func(proc string) bool

// Process is a handle to a process that was alive when it was found. The caller must close it.
type Process struct {
	PID int
	fd  int
}

// Close releases the handle.
func (p Process) Close() { _ = unix.Close(p.fd) }

// Find lists the running processes that match the rule and that the current user can signal, except the current process.
func Find(rule Rule) ([]Process, error) {
	seen, err := look(rule)
	return seen.found, err
}

// seen is the result of one scan of /proc.
type seen struct {
	found  []Process    // matching processes that we can signal
	others []string     // matching processes that belong to another user
	dead   map[int]bool // processes that had exited by the time they were inspected
}

// missed reports whether the scan may have missed a process. A process that exited between being listed and being inspected may
// have started a child that is not in the list. This does not apply to processes that were already dead in the previous scan.
func (s seen) missed(before map[int]bool) bool {
	for pid := range s.dead {
		if !before[pid] {
			return true
		}
	}
	return false
}

func look(rule Rule) (seen, error) {
	s := seen{dead: map[int]bool{}}
	entries, err := os.ReadDir("/proc")
	if err != nil {
		return s, fmt.Errorf("list processes: %w", err)
	}
	for _, e := range entries {
		pid, err := strconv.Atoi(e.Name())
		if err != nil || pid == os.Getpid() {
			continue
		}
		// Open the pidfd before reading /proc. If the pidfd shows afterwards that the process is still alive, its ID was not
		// reused in between.
		fd, err := unix.PidfdOpen(pid, 0)
		if errors.Is(err, unix.EMFILE) || errors.Is(err, unix.ENFILE) {
			if len(s.found) > 0 {
				break // out of descriptors: the next scan finds the remaining processes
			}
			return s, fmt.Errorf("open a handle to process %d: %w", pid, err)
		}
		if err != nil {
			s.dead[pid] = true
			continue
		}
		p := Process{PID: pid, fd: fd}
		proc := filepath.Join("/proc", e.Name())
		meant := rule(proc)
		if p.ended() {
			s.dead[pid] = true
			meant = false
		}
		if !meant {
			p.Close()
			continue
		}
		if err := p.Signal(0); err != nil {
			if errors.Is(err, unix.EPERM) {
				s.others = append(s.others, e.Name()+" ("+nameOf(proc)+")")
			}
			p.Close()
			continue
		}
		s.found = append(s.found, p)
	}
	return s, nil
}

// nameOf returns the process's name for use in messages.
func nameOf(proc string) string {
	text, err := os.ReadFile(filepath.Join(proc, "comm"))
	if err != nil {
		return "?"
	}
	return strings.TrimSpace(string(text))
}

// End kills every process that matches the rule and returns their number. It waits until all their threads have exited, so that
// their ports are free. It returns an error for a process that it has no permission to kill, without waiting for that process,
// and for a process that still exists when ctx is done.
func End(ctx context.Context, rule Rule) (ended int, err error) {
	var before map[int]bool
	for {
		now, err := look(rule)
		if err != nil || (len(now.found) == 0 && !now.missed(before)) {
			return ended, errors.Join(err, notPermittedError(now.others))
		}
		if len(now.found) == 0 && ctx.Err() != nil {
			return ended, fmt.Errorf("cannot confirm that all processes have exited: the process list keeps changing: %w", context.Cause(ctx))
		}
		before = now.dead
		for _, p := range now.found {
			if kerr := p.Signal(unix.SIGKILL); !errors.Is(kerr, unix.ESRCH) {
				err = errors.Join(err, kerr)
			}
		}
		for _, p := range now.found {
			err = errors.Join(err, p.Await(ctx))
			p.Close()
		}
		if err != nil {
			return ended, err
		}
		ended += len(now.found)
	}
}

func notPermittedError(others []string) error {
	if len(others) == 0 {
		return nil
	}
	return hint.Add(fmt.Errorf("cannot stop process %s: owned by another user", strings.Join(others, ", ")),
		"inspect the processes, and stop them with: sudo kill -9 PID")
}

// Signal sends a signal to the process. Signal 0 only checks for permission.
func (p Process) Signal(sig unix.Signal) error {
	if err := unix.PidfdSendSignal(p.fd, sig, nil, 0); err != nil {
		return fmt.Errorf("signal process %d: %w", p.PID, err)
	}
	return nil
}

// ended reports whether all threads of the process have exited. Zombies count as exited, because they remain forever on systems
// where nothing reaps orphans.
func (p Process) ended() bool {
	n, _ := p.poll(0)
	return n == 1
}

// Await waits until the process has exited or ctx is done. A pidfd becomes readable only when the whole thread group has
// exited, which is later than /proc first shows the exit.
func (p Process) Await(ctx context.Context) error {
	const slice = 20 * time.Millisecond // how often ctx is checked
	for {
		n, err := p.poll(slice)
		if n == 1 {
			return nil
		}
		if err != nil && !errors.Is(err, unix.EINTR) {
			return fmt.Errorf("wait for process %d to exit: %w", p.PID, err)
		}
		if ctx.Err() != nil {
			return fmt.Errorf("wait for killed process %d to exit: %w", p.PID, context.Cause(ctx))
		}
	}
}

func (p Process) poll(timeout time.Duration) (int, error) {
	return unix.Poll([]unix.PollFd{{Fd: int32(p.fd), Events: unix.POLLIN}}, int(timeout.Milliseconds()))
}
