//go:build linux

package agent

import (
	"errors"
	"fmt"
	"os"
	"sync"
	"syscall"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/watchdog"
)

// stopIfAbandoned calls stop when the harness has stopped sending heartbeats, unless the host is to be kept after the drill. It
// first erases a host that has a user's data. It returns no later than when the agent is closed.
func (a *Agent) stopIfAbandoned(stop func()) {
	expired := a.watchdog.Wait(a.power)
	if !expired || watchdog.IsKept() {
		return
	}

	// Close the session first, so that a harness that was only suspended does not record etcd's exit as part of the drill.
	if mux := a.session.Load(); mux != nil {
		_ = mux.Close() // it always succeeds
	}
	fmt.Fprintf(os.Stderr, "firedrill agent: stopping %s, because firedrill has sent no heartbeat for %v\n", a.opt.Host, watchdog.Timeout)
	if watchdog.MustErase() {
		a.erase()
	}
	stop()
}

// erasing is held while the agent erases its host, which it must finish before it exits.
var erasing sync.Mutex

// erase kills all other processes of a container or a pod, and removes its files. Nobody is left to be told of an error.
func (a *Agent) erase() {
	erasing.Lock()
	defer erasing.Unlock()
	if d := a.faultable.disk.Load(); d != nil { // its files can be reached only while its server runs
		_ = d.Set(harness.DiskFault{})
		_ = watchdog.Erase(a.faultable.dir)
		_ = d.Sync()
	}
	for range 2 { // a supervisor may restart etcd until its files are gone
		_ = syscall.Kill(-1, syscall.SIGKILL)
		_ = watchdog.Erase("/", "usr") // removing all of Debian's files can take minutes
		_ = watchdog.Erase("/usr/local")
	}
}

// checkStartedByBoot returns an error unless a system container started this process at boot. It guards stopRealHost, which
// must never run on any other machine.
func checkStartedByBoot() error {
	if os.Getppid() != 1 || os.Args[0] != realhost.Program {
		return errors.New("this agent can only be started by a drill's container at boot")
	}
	return nil
}

// powerOffSignal is SIGRTMIN+14, on which systemd powers off without stopping its units: see "Signals" in systemd(1).
const powerOffSignal = syscall.Signal(34 + 14)

// stopRealHost kills all processes of a system container (a host or the workstation), and exits. PID 1 cannot be killed from
// inside its namespace, so the agent first asks systemd to power off, which keeps systemd from restarting etcd. On the
// workstation, PID 1 starts nothing and ignores the signal.
func stopRealHost() {
	_ = syscall.Kill(1, powerOffSignal)   // the other processes must end in any case
	_ = syscall.Kill(-1, syscall.SIGKILL) // it fails if there are none
	os.Exit(1)
}
