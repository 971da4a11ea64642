//go:build linux

package agent

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"runtime"
	"syscall"

	"golang.org/x/term"

	"github.com/etcd-firedrill/firedrill/harness"
	realboot "github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/boot"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/crictl"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/handover"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/kubelet"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/runc"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/timerslack"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
)

// realMain runs the modes of `firedrill agent` in system containers. Package shim handles two more modes, before main runs.
//
//	boot                  the container's entrypoint
//	boot-inside           the first process of a host with a user namespace
//	probe                 an entrypoint that tests whether a host can have a user namespace
//	power-off             cuts the power of such a host
//	erase                 also removes its disk
//	real                  the agent
//	enter …               what an engine's exec runs: a command, or the relay to the agent
//	kubelet, containerd   the programs of these units, which take no arguments
//	crictl …
//	runc …                the runc wrapper for Kubernetes nodes and Docker hosts
func realMain(mode string, args []string) (status int, ran bool) {
	var err error
	switch mode {
	case "boot":
		err = withBoot(bootReal)
	case "boot-inside":
		err = withBoot(realboot.RunInside)
	case "probe":
		err = realboot.Probe()
	case realhost.ModePowerOff:
		err = realboot.PowerOff()
	case realhost.ModeErase:
		err = realboot.Erase()
	case "real":
		err = withBoot(runReal)
	case realhost.ModeEnter:
		err = withBoot(func(b realhost.Boot) error { return enter(b, args) })
	case "kubelet", "containerd":
		if len(args) > 0 {
			reportUnsupported(mode + " with flags")
			return exitStatus(fmt.Errorf("the drill's %s is an imitation, and has no flags", mode)), true
		}
		_ = os.WriteFile("/proc/self/comm", []byte(mode), 0) // for pgrep and pkill
		err = kubelet.RunUnit(context.Background(), kubeletSocket, mode, os.Stdout)
	case "runc":
		return runc.Main(args), true
	case "crictl":
		return runCrictl(args), true
	default:
		return 0, false
	}
	return exitStatus(err), true
}

func runCrictl(args []string) int {
	return crictl.Command{
		Socket: kubeletSocket, LogPath: LogPath, EtcdDir: realhost.EtcdDir, ConfigPath: "/etc/crictl.yaml",
		Streams: harness.Streams{In: os.Stdin, Out: os.Stdout, Err: os.Stderr}, AtTerminal: isAtTerminal(),
		Unsupported: func() { reportUnsupported("crictl with this command or flag") },
	}.Run(args)
}

// isAtTerminal reports whether the input is a terminal, or would be a person's: that of the runbook itself, or of its ssh -t.
// The script in front of docker has the same rule.
func isAtTerminal() bool {
	in, _ := os.Stdin.Stat()
	typed, _ := os.Stat(realstep.InputPath) // it exists only with a runbook
	name, err := os.Readlink("/proc/self/fd/0")
	return term.IsTerminal(int(os.Stdin.Fd())) || os.SameFile(in, typed) || (err == nil && name == os.Getenv(realstep.TerminalVariable))
}

// reportUnsupported reports a call that an imitation lacks as a missing program.
func reportUnsupported(name string) {
	reportToDrill(realstep.Step{Kind: realstep.Lack, Key: string(harness.LacksProgram), Title: name})
}

// withBoot calls run with the description of this machine.
func withBoot(run func(realhost.Boot) error) error {
	var b realhost.Boot
	if err := json.Unmarshal([]byte(os.Getenv(realhost.BootVariable)), &b); err != nil {
		return fmt.Errorf("read %s: %w", realhost.BootVariable, err)
	}
	return run(b)
}

func bootReal(b realhost.Boot) error {
	timerslack.Raise()
	if b.UserNamespace {
		return realboot.Supervise(b)
	}
	return realboot.Run(b)
}

// enter executes a command on the machine, without the extra capabilities that docker exec grants. If argv is empty, it
// connects the standard streams to the agent instead.
func enter(b realhost.Boot, argv []string) error {
	if b.UserNamespace && len(argv) > 0 {
		return realboot.Enter(argv)
	}
	if err := realboot.Confine(); err != nil {
		return err
	}
	if len(argv) == 0 {
		return relayToAgent(b)
	}
	program, err := exec.LookPath(argv[0])
	if err != nil {
		return err
	}
	return syscall.Exec(program, argv, os.Environ())
}

// relayToAgent relays the standard streams to the agent. It first powers on a host with a user namespace.
func relayToAgent(b realhost.Boot) (err error) {
	runtime.GOMAXPROCS(1)                          // relaying a request costs less than waking a second thread
	signal.Ignore(syscall.SIGTERM, syscall.SIGHUP) // the session outlasts a shutdown
	root := ""
	if b.UserNamespace {
		if root, err = realboot.PowerOn(); err != nil {
			return err
		}
	}
	conn, err := dial(root+realhost.AgentSocket, realboot.AgentTimeout)
	if err != nil {
		return err
	}
	defer conn.Close()
	if err := handover.Keep(conn); err != nil {
		return err
	}
	return relayStdio(conn)
}
