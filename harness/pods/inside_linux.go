package pods

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"

	"github.com/hashicorp/yamux"
	"golang.org/x/sys/unix"

	"github.com/etcd-firedrill/firedrill/harness/internal/agent"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/watchdog"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/eviction"
)

// mainWord is the first argument of the commands that run in pods.
const mainWord = "pod"

// Main runs one of the commands of pods if args, a whole command line, ask for it, and does not return then.
//
//	firedrill pod guard             the pod of a drill's Job: exits when the heartbeats stop
//	firedrill pod hold              the first process of a host
//	firedrill pod on HOST           start the host's agent, and relay the standard streams to it
//	firedrill pod forward ADDRESS   carry connections between the standard streams and the host's etcd
//	firedrill pod off               kill all that runs on the host
//	firedrill pod wipe              the same, and empty the disk
func Main(args []string) (ran bool) {
	if len(args) < 3 || args[1] != mainWord {
		return false
	}
	var err error
	command := args[2]
	rest := args[3:]
	switch {
	case command == "guard" && len(rest) == 0:
		listen(os.Stdin, maxSilence)
	case command == "hold" && len(rest) == 0:
		hold()
	case command == "on" && len(rest) == 1:
		err = powerOn(rest[0])
	case command == "forward" && len(rest) == 1:
		err = carry(rest[0])
	case command == "off" && len(rest) == 0:
		err = powerOff()
	case command == "wipe" && len(rest) == 0:
		err = errors.Join(powerOff(), watchdog.Erase("/"))
	default:
		return false
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	os.Exit(0)
	return true
}

// hold runs as PID 1 of a host. It reaps orphaned processes until the pod is terminated.
func hold() {
	signals := make(chan os.Signal, 16)
	signal.Notify(signals, syscall.SIGCHLD, syscall.SIGTERM, syscall.SIGINT)
	for s := range signals {
		if s != syscall.SIGCHLD {
			if watchdog.MustErase() { // Kubernetes deletes the pods of a killed drill before their watchdogs expire
				_ = unix.Kill(-1, unix.SIGKILL) // it fails if the host is off
				_ = watchdog.Erase(diskPath)    // nobody can be told
			}
			return
		}
		for {
			if pid, err := syscall.Wait4(-1, nil, syscall.WNOHANG, nil); pid <= 0 && !errors.Is(err, syscall.EINTR) {
				break
			}
		}
	}
}

// own is the firedrill binary, reached through PID 1 so that it works even if a runbook deleted the file.
const own = "/proc/1/exe"

// socketPath is where the agent listens.
const socketPath = "/.firedrill/agent.sock"

func powerOn(host string) error {
	if err := prepareRoot(); err != nil {
		return fmt.Errorf("create the host's directories: %w", err)
	}
	log, err := os.OpenFile("/proc/1/fd/2", os.O_WRONLY, 0) // kubectl logs shows it
	if err != nil {
		return err
	}
	defer log.Close()
	// The agent gets its own session, because it must outlive this command.
	cmd := exec.Command(own)
	cmd.Args = []string{"firedrill", "agent", "socket", socketPath, host}
	cmd.Dir = "/"
	cmd.Stdout = log
	cmd.Stderr = log
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	if err := cmd.Start(); err != nil {
		return err
	}
	return agent.Attach(socketPath)
}

// prepareRoot creates a host's standard directories and links to the etcd tools, which a runbook may have removed.
func prepareRoot() error {
	for _, dir := range []string{"/etc/kubernetes/manifests", "/root", "/run", "/usr/local/bin", "/var/lib", "/var/log"} {
		if err := os.MkdirAll(dir, 0o755); err != nil {
			return err
		}
	}
	if err := os.MkdirAll("/tmp", 0o777); err != nil {
		return err
	}
	if err := os.Chmod("/tmp", 0o777|os.ModeSticky); err != nil {
		return err
	}
	for _, tool := range []string{"etcd", "etcdctl", "etcdutl"} {
		if err := os.Symlink(own, filepath.Join("/usr/local/bin", tool)); err != nil && !errors.Is(err, os.ErrExist) {
			return err
		}
	}
	return nil
}

// offLimit bounds how long killed processes may take to end.
const offLimit = 30 * time.Second

// powerOff kills all processes except PID 1 and this one, and waits until they have exited.
func powerOff() error {
	ctx, cancel := context.WithTimeout(context.Background(), offLimit)
	defer cancel()
	if err := unix.Kill(-1, unix.SIGKILL); err != nil && !errors.Is(err, unix.ESRCH) {
		return err
	}
	_, err := eviction.End(ctx, func(proc string) bool { return proc != "/proc/1" })
	return err
}

// stdio combines standard input and output into one connection.
type stdio struct {
	io.Reader
	io.Writer
}

func (stdio) Close() error { return nil }

// carry is the pod's end of a forward tunnel: it connects each incoming stream to etcd.
func carry(etcd string) error {
	mux, err := yamux.Server(stdio{os.Stdin, os.Stdout}, muxConfig())
	if err != nil {
		return err
	}
	for {
		stream, err := mux.Accept()
		if err != nil {
			return nil // the other end closed the tunnel
		}
		go func() {
			conn, err := net.Dial("tcp", etcd)
			if err != nil {
				_ = stream.Close()
				return
			}
			join(conn, stream)
		}()
	}
}
