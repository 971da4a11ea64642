package sandbox

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"runtime"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

const initName = "firedrill-sandbox"

// Main is the first process of a sandbox, if Run started it with these arguments. When that process exits, the kernel ends
// and frees the sandbox.
func Main(args []string) (status int, ran bool) {
	if os.Getpid() != 1 || len(args) != 1 || args[0] != initName {
		return 0, false
	}
	ended := make(chan error)
	go func() { ended <- runInside(ended) }()
	fmt.Fprintln(os.Stderr, "Error:", <-ended)
	return 1, true
}

// startError extracts the reason why a program did not start. It stops at a quotation mark, because quoted text may be a
// private name or value.
var startError = lazyregexp.New(`(?m)(?:^[\d/: ]*Error: |"command failed" err=")([^"'\\\n]+)`)

// Run runs the program until it exits, ctx ends or this process dies, and returns its standard output and why it ended.
func (s Sandbox) Run(ctx context.Context) ([]byte, error) {
	spec, err := json.Marshal(s)
	if err != nil {
		return nil, err
	}
	runtime.LockOSThread() // Pdeathsig is sent when the thread ends
	defer runtime.UnlockOSThread()
	cmd := exec.CommandContext(ctx, "/proc/self/exe")
	cmd.Args = []string{initName}
	cmd.Env = []string{}
	cmd.Stdin = bytes.NewReader(spec)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Pdeathsig: unix.SIGKILL, Cloneflags: unix.CLONE_NEWPID, Unshareflags: unix.CLONE_NEWNS}
	if os.Geteuid() != 0 {
		cmd.SysProcAttr.Cloneflags |= unix.CLONE_NEWUSER
		cmd.SysProcAttr.UidMappings = []syscall.SysProcIDMap{{HostID: os.Geteuid(), Size: 1}}
		cmd.SysProcAttr.GidMappings = []syscall.SysProcIDMap{{HostID: os.Getegid(), Size: 1}}
	}
	out, err := cmd.Output()
	var exit *exec.ExitError
	if errors.As(err, &exit) && startError.Match(exit.Stderr) {
		err = errors.New(string(startError.FindSubmatch(exit.Stderr)[1]))
	}
	return out, err
}

// runInside moves its thread into a new network namespace and starts the program there. Other threads stay in the machine's
// network. When the program exits or forwarding to etcd fails, the result is sent to ended.
func runInside(ended chan<- error) error {
	var s Sandbox
	if err := json.NewDecoder(os.Stdin).Decode(&s); err != nil {
		return err
	}
	outside, err := net.Listen("tcp", s.Listen)
	if err != nil {
		return err
	}
	runtime.LockOSThread()
	if err := s.changeRoot(); err != nil {
		return err
	}
	if err := leaveNetwork(); err != nil {
		return err
	}
	inside, err := net.Listen("tcp", EtcdInside)
	if err != nil {
		return err
	}
	cmd := &exec.Cmd{Path: "/program", Args: s.Command, Dir: "/", Stdin: os.Stdin, Stdout: os.Stdout, Stderr: os.Stderr}
	if err := cmd.Start(); err != nil { // the program exists, so ENOENT refers to its interpreter
		return fmt.Errorf("the program may be dynamically linked, or a script: %w", err)
	}
	go func() { ended <- cmd.Wait() }()
	go func() { ended <- forward(inside, s.Etcd) }()
	return forward(outside, s.Listen)
}

// changeRoot enters a root directory in memory. The machine sees no mount, because Unshareflags makes them private.
func (s Sandbox) changeRoot() error {
	const root = "/proc/" // a mount point that always exists and never contains the program
	if err := unix.Mount("tmpfs", root, "tmpfs", 0, "mode=0700"); err != nil {
		return os.NewSyscallError("mount", err)
	}
	s.Files["program"] = nil // a mount point
	for name, content := range s.Files {
		if err := os.WriteFile(root+name, content, 0o600); err != nil {
			return err
		}
	}
	if err := unix.Mount(s.Command[0], root+"program", "", unix.MS_BIND, ""); err != nil {
		return os.NewSyscallError("mount the program", err)
	}
	return os.NewSyscallError("chroot", unix.Chroot(root))
}

// leaveNetwork gives this thread a network with only a loopback interface.
func leaveNetwork() error {
	if err := unix.Unshare(unix.CLONE_NEWNET); err != nil {
		return os.NewSyscallError("unshare", err)
	}
	socket, err := unix.Socket(unix.AF_INET, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return os.NewSyscallError("socket", err)
	}
	loopback, err := unix.NewIfreq("lo")
	if err != nil {
		return err
	}
	loopback.SetUint16(unix.IFF_UP)
	return os.NewSyscallError("ioctl", unix.IoctlIfreq(socket, unix.SIOCSIFFLAGS, loopback))
}

// forward joins each connection of a listener to an address in the network of the calling thread.
func forward(l net.Listener, address string) error {
	pipe := func(to, from net.Conn) {
		defer to.Close()
		_, _ = io.Copy(to, from) // both ends see their connection close
	}
	for {
		in, err := l.Accept()
		if err != nil {
			return err
		}
		out, err := net.Dial("tcp", address)
		if err != nil {
			_ = in.Close() // the client tries again
			continue
		}
		go pipe(in, out)
		go pipe(out, in)
	}
}
