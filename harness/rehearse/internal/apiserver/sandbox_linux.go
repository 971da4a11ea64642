package apiserver

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"log"
	"net"
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"syscall"

	"golang.org/x/sys/unix"
)

const initName = "firedrill-sandbox"

// startError finds why a program did not start, up to the first quotation.
var startError = regexp.MustCompile(`(?m)(?:^[\d/: ]*Error: |"command failed" err=")([^"'\\\n]*)`)

// init becomes the first process of a sandbox, if run started it. When it exits, the kernel ends and frees the sandbox.
func init() {
	if os.Getpid() == 1 && os.Args[0] == initName {
		log.Fatal("Error: ", runInside())
	}
}

// run runs the program until it exits, ctx ends or this process dies, and returns its standard output and why it ended.
func (s sandbox) run(ctx context.Context) ([]byte, error) {
	runtime.LockOSThread() // Pdeathsig is sent when the thread ends
	defer runtime.UnlockOSThread()
	spec, _ := json.Marshal(s) // strings and bytes cannot fail
	cmd := exec.CommandContext(ctx, "/proc/self/exe")
	cmd.Args, cmd.Env, cmd.Stdin = []string{initName}, []string{}, bytes.NewReader(spec)
	attr := &syscall.SysProcAttr{Setsid: true, Pdeathsig: unix.SIGKILL, Cloneflags: unix.CLONE_NEWPID, Unshareflags: unix.CLONE_NEWNS}
	if cmd.SysProcAttr = attr; os.Geteuid() != 0 {
		attr.Cloneflags |= unix.CLONE_NEWUSER
		attr.UidMappings, attr.GidMappings = []syscall.SysProcIDMap{{HostID: os.Geteuid(), Size: 1}}, []syscall.SysProcIDMap{{HostID: os.Getegid(), Size: 1}}
	}
	out, err := cmd.Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		err = errors.New(string(startError.Expand(nil, []byte("$1"), exit.Stderr, startError.FindSubmatchIndex(exit.Stderr))))
	}
	return out, err
}

// runInside moves its thread into a new network, where the program starts. Other threads stay in the machine's network.
func runInside() error {
	var s sandbox
	if err := json.NewDecoder(os.Stdin).Decode(&s); err != nil {
		return err
	}
	outside, err := net.Listen("tcp", s.Listen)
	runtime.LockOSThread()
	if err := errors.Join(err, s.changeRoot(), leaveNetwork()); err != nil {
		return err
	}
	inside, err := net.Listen("tcp", etcdInside)
	cmd := &exec.Cmd{Path: "/program", Args: s.Command, Dir: "/", Stdin: os.Stdin, Stdout: os.Stdout, Stderr: os.Stderr}
	if err := errors.Join(err, cmd.Start()); err != nil {
		return err
	}
	go func() { log.Fatal("Error: ", forward(inside, s.Etcd)) }()
	go func() { log.Fatal("Error: ", cmd.Wait()) }()
	return forward(outside, s.Listen)
}

// changeRoot enters a root directory in memory. The machine sees no mount, because Unshareflags makes them private.
func (s sandbox) changeRoot() error {
	const root = "/proc/" // it exists, and the program is never below it
	if err := unix.Mount("tmpfs", root, "tmpfs", 0, "mode=0700"); err != nil {
		return os.NewSyscallError("mount", err)
	}
	err := os.WriteFile(root+"program", nil, 0o600)
	for name, content := range s.Files {
		err = errors.Join(err, os.WriteFile(root+name, content, 0o600))
	}
	return errors.Join(err, unix.Mount(s.Command[0], root+"program", "", unix.MS_BIND, ""), unix.Chroot(root))
}

// leaveNetwork gives this thread a network with only a loopback interface.
func leaveNetwork() error {
	if err := unix.Unshare(unix.CLONE_NEWNET); err != nil {
		return os.NewSyscallError("unshare", err)
	}
	socket, err := unix.Socket(unix.AF_INET, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, 0)
	loopback, _ := unix.NewIfreq("lo") // only a long name fails
	loopback.SetUint16(unix.IFF_UP)
	return errors.Join(err, unix.IoctlIfreq(socket, unix.SIOCSIFFLAGS, loopback))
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
		if out, err := net.Dial("tcp", address); err != nil {
			_ = in.Close() // the client tries again
		} else {
			go pipe(in, out)
			go pipe(out, in)
		}
	}
}
