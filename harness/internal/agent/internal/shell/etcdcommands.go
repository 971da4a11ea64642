//go:build linux

package shell

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"
	"mvdan.cc/sh/v3/interp"
)

// pidOf is pidof etcd. It prints etcd's process ID, or exits with 1 if etcd is not running. It asks the kubelet, because a
// chroot need not have /proc.
func (s *script) pidOf(_ context.Context, c call) error {
	if len(c.args) != 1 || c.args[0] != "etcd" {
		return unsupportedError("other calls than: pidof etcd")
	}
	pid := s.shell.EtcdPID()
	if pid == 0 {
		return interp.ExitStatus(1)
	}
	_, err := fmt.Fprintln(c.stdout, pid)
	return err
}

// ourKill is the name to which kill is rewritten, to bypass the interpreter's builtin, which knows only its own jobs.
const ourKill = "/bin/kill"

// ourUmask does the same for umask, whose builtin would not apply to programs.
const ourUmask = "/bin/umask"

func bypassBuiltins(_ context.Context, args []string) ([]string, error) {
	if args[0] == "kill" || args[0] == "umask" {
		return append([]string{"/bin/" + args[0]}, args[1:]...), nil
	}
	return args, nil
}

// kill is kill [-SIGNAL] PID for etcd. The kubelet sends the signal, so that it knows whether etcd is paused.
func (s *script) kill(ctx context.Context, c call) error {
	sig, args := syscall.SIGTERM, c.args
	if len(args) == 2 && strings.HasPrefix(args[0], "-") {
		name := strings.ToUpper(args[0][1:])
		number, _ := strconv.Atoi(name)
		sig = max(syscall.Signal(number), unix.SignalNum("SIG"+strings.TrimPrefix(name, "SIG")))
		args = args[1:]
	}
	if len(c.args) == 0 || (len(c.args) == 1 && c.args[0] != "-l" && strings.HasPrefix(c.args[0], "-")) {
		return usageError("kill [-SIGNAL] PID")
	}
	pid := s.shell.EtcdPID()
	if sig == 0 || len(args) != 1 || pid == 0 || args[0] != strconv.Itoa(pid) {
		return unsupportedError("other calls than: kill -SIGNAL $(pidof etcd)")
	}
	return s.shell.SignalEtcd(ctx, sig)
}
