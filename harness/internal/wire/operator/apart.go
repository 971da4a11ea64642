//go:build linux

package operator

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"strconv"

	"golang.org/x/sys/unix"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/eviction"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// firstProcess is the PID of a guard that has its own PID namespace. A guard cannot have this PID otherwise.
const firstProcess = 1

// apart reports whether this guard is the first process of a PID namespace.
func apart() bool { return os.Getpid() == firstProcess }

// mountProc mounts a /proc that shows the processes of this PID namespace. The mounts must be isolated by now, because
// otherwise it would replace the machine's /proc.
func mountProc() error {
	const flags = unix.MS_NOSUID | unix.MS_NODEV | unix.MS_NOEXEC
	if err := unix.Mount("proc", "/proc", "proc", flags, ""); err != nil {
		return fmt.Errorf("mount /proc for its PID namespace: %w", err)
	}
	// Randomize the next PID. Scripts that name files after $$ expect a different PID on each run, but every new namespace
	// would count from 2. Not every kernel allows this, so errors are ignored.
	const lowest, highest = 300, 30_000 // PIDs that are valid and unreserved on every kernel
	last := strconv.Itoa(lowest + rand.IntN(highest-lowest))
	_ = os.WriteFile("/proc/sys/kernel/ns_last_pid", []byte(last), 0)
	return nil
}

// tryHiding tests whether dir can be hidden, by running a guard without a program.
func tryHiding(ctx context.Context, dir string, apart bool) error {
	w := watched{mark: markBit, apart: apart, timeout: guardLimit}
	if err := w.start(Program{Unseen: dir}, "/", ""); err != nil {
		return err
	}
	_, _, err := w.await(ctx)
	return err
}

// collect waits for the guard and for the end of the program's output. stuck reports that the guard still exists although
// it has sent its report or was killed. That can happen because the first process of a PID namespace ends only after all
// others, and one of them may be stuck in the kernel.
func (w *watched) collect() (waited, stuck error) {
	stuck = w.gone()
	if stuck == nil {
		return w.guard.Wait(), nil
	}
	go func() { _ = w.guard.Wait() }() // it is reaped whenever the kernel is done with it
	return nil, stuck
}

// gone waits up to outputLinger for the guard, and with it the whole PID namespace, to exit.
func (w *watched) gone() error {
	if !w.apart {
		return nil
	}
	limited, cancel := context.WithTimeout(context.Background(), outputLinger)
	defer cancel()
	pid := w.guard.Process.Pid // the PID cannot be reused, because the guard was not reaped
	guard := fmt.Sprintf("/proc/%d", pid)
	found, err := eviction.Find(func(proc string) bool { return proc == guard })
	for _, p := range found {
		err = errors.Join(err, p.Await(limited))
		p.Close()
	}
	if err != nil {
		return hint.Add(err, "list the processes that it waits for: pgrep -a . --nslist pid --ns %d", pid)
	}
	return nil
}
