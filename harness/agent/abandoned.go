//go:build linux

package agent

import (
	"errors"
	"fmt"
	"os"
	"syscall"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/watchdog"
	"github.com/etcd-firedrill/firedrill/harness/internal/realhost"
)

// stopIfAbandoned calls stop when the watchdog expires, unless the host is kept. It returns when the agent is closed, at the
// latest.
func (a *Agent) stopIfAbandoned(stop func()) {
	expired := a.watchdog.Wait(a.power)
	if !expired || watchdog.IsKept() {
		return
	}

	// The session ends first, so that a suspended harness never receives the exit of etcd as an observation.
	if mux := a.session.Load(); mux != nil {
		_ = mux.Close() // it always succeeds
	}
	fmt.Fprintf(os.Stderr, "firedrill agent: stopping %s, because firedrill has sent no heartbeat for %v\n", a.opt.Host, watchdog.Timeout)
	stop()
}

// checkStartedByBoot returns an error unless the boot of a real host has started this process. On any other machine
// stopRealHost must never run.
func checkStartedByBoot() error {
	if os.Getppid() != 1 || os.Args[0] != realhost.Program {
		return errors.New("this agent can only be started by a drill's container at boot")
	}
	return nil
}

// powerOffSignal is SIGRTMIN+14, on which systemd powers off without stopping its units: see "Signals" in systemd(1).
const powerOffSignal = syscall.Signal(34 + 14)

// stopRealHost kills all processes of a real host or the workstation, and exits. The first process of a PID namespace cannot
// be killed from inside. So the agent asks systemd to power off, before it can restart etcd. The first process of the workstation
// starts nothing, and ignores the signal.
func stopRealHost() {
	_ = syscall.Kill(1, powerOffSignal)   // the other processes must end in any case
	_ = syscall.Kill(-1, syscall.SIGKILL) // it fails if there are none
	os.Exit(1)
}
