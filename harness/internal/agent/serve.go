//go:build linux

package agent

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/signal"
	"path/filepath"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/etcd-firedrill/firedrill/harness/internal/agent/disk"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/child"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/timerslack"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// RunOnStdio runs an agent that serves one session on standard input and output. When the session ends, it kills all of the
// host's processes and returns nil. When ctx is done, it first stops etcd gracefully.
func RunOnStdio(ctx context.Context, opt ServeOptions) error {
	unix.Umask(0o022)
	emptyVolatile(realhost.Volatile...)
	session, err := stdio()
	if err != nil {
		return fmt.Errorf("serve %s: %w", opt.Host, err)
	}
	a := New(opt)
	defer a.Close()
	var work sync.WaitGroup
	work.Go(func() {
		_ = a.Run(ctx) // it fails only if the agent is closed
		if ctx.Err() != nil {
			_ = session.Close()
		}
	})
	err = a.Serve(context.WithoutCancel(ctx), session)
	a.Close()
	work.Wait()
	return err
}

// stream is a session over two files.
type stream struct{ in, out *os.File }

func (s stream) Read(p []byte) (int, error)  { return s.in.Read(p) }
func (s stream) Write(p []byte) (int, error) { return s.out.Write(p) }
func (s stream) Close() error                { return errors.Join(s.in.Close(), s.out.Close()) }

// stdio returns standard input and output as a session. It moves them to other descriptors, so that stray output cannot corrupt
// the session, and because a write to a broken descriptor 1 would kill the process with SIGPIPE. They are made non-blocking, so
// that closing them unblocks a reader.
func stdio() (stream, error) {
	var moved [2]*os.File
	for fd := range moved {
		own, err := unix.FcntlInt(uintptr(fd), unix.F_DUPFD_CLOEXEC, 3)
		if err != nil {
			return stream{}, err
		}
		if err := unix.SetNonblock(own, true); err != nil {
			return stream{}, err
		}
		moved[fd] = os.NewFile(uintptr(own), "session")
	}
	none, err := child.EmptyInput()
	if err != nil {
		return stream{}, err
	}
	defer none.Close()
	if err := errors.Join(unix.Dup3(int(none.Fd()), 0, 0), unix.Dup3(2, 1, 0)); err != nil {
		return stream{}, err
	}
	return stream{in: moved[0], out: moved[1]}, nil
}

// RunOnSocket runs an agent as a container's main process, accepting sessions on a Unix socket. A new session replaces the
// previous one. When ctx is done, it stops etcd gracefully and then kills all other processes. If the harness sends no
// heartbeat for 20 seconds and has not asked to keep the host, it kills everything at once and returns.
func RunOnSocket(ctx context.Context, path string, opt ServeOptions) error {
	unix.Umask(0o022)
	emptyVolatile(realhost.Volatile...)
	listener, err := listen(path)
	if err != nil {
		return fmt.Errorf("serve %s: %w", opt.Host, err)
	}
	a := New(opt)
	defer a.Close()
	serving, stop := context.WithCancel(context.Background())
	defer stop()
	var work sync.WaitGroup
	work.Go(func() {
		_ = a.Run(ctx) // it fails only if the agent is closed
		_ = listener.Close()
		stop()
	})
	work.Go(func() { a.stopIfAbandoned(a.powerOff) })
	err = accept(serving, listener, a)
	if ctx.Err() != nil || a.power.Err() != nil {
		err = nil
	}
	a.Close()
	work.Wait()
	return err
}

func listen(path string) (net.Listener, error) {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return nil, err
	}
	// Remove a stale socket from before a power failure.
	if err := os.Remove(path); err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, err
	}
	return net.Listen("unix", path)
}

// accept serves one session at a time: a new one takes the place of the old.
func accept(ctx context.Context, listener net.Listener, a *Agent) error {
	endLast := func() {}
	defer func() { endLast() }()
	for {
		conn, err := listener.Accept()
		if err != nil {
			return err
		}
		endLast()
		serving, cancel := context.WithCancel(ctx)
		var session sync.WaitGroup
		session.Go(func() { _ = a.Serve(serving, conn) }) // the next session is served, however this one fails
		endLast = func() { cancel(); session.Wait() }
	}
}

// attachLimit is how long Attach waits for an agent that is about to listen.
const attachLimit = 10 * time.Second

// Attach relays standard input and output to the agent that listens at path,
// until either ends. An engine's exec runs it inside the container.
func Attach(path string) error {
	conn, err := dial(path, attachLimit)
	if err != nil {
		return err
	}
	defer conn.Close()
	return relayStdio(conn)
}

func relayStdio(conn *net.UnixConn) error {
	go func() {
		_, _ = io.Copy(conn, os.Stdin)
		_ = conn.CloseWrite()
	}()
	// Do not wait for the other direction, which may block on standard input forever. The wrapper hides os.File.ReadFrom, whose
	// splice loop spins while a blocking pipe is full (internal/poll, splicePump).
	_, err := io.Copy(struct{ io.Writer }{os.Stdout}, conn)
	return err
}

func dial(path string, limit time.Duration) (conn *net.UnixConn, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	err = wait.UntilOr(ctx, 5*time.Millisecond, "the agent is listening", func(context.Context) (bool, string, error) {
		conn, err = net.DialUnix("unix", nil, &net.UnixAddr{Name: path, Net: "unix"})
		if errors.Is(err, syscall.ENOENT) || errors.Is(err, syscall.ECONNREFUSED) {
			return false, err.Error(), nil
		}
		return err == nil, "", err
	})
	if err != nil {
		return nil, fmt.Errorf("attach to the agent at %s: %w", path, err)
	}
	return conn, nil
}

// Main runs the agent if args, a whole command line, ask for it, and returns
// the process's exit status; ran is false if they do not.
//
//	firedrill agent stdio HOST         one session on the standard streams
//	firedrill agent socket PATH HOST   sessions through a Unix socket
//	firedrill agent attach PATH        relay the standard streams to that socket
//	firedrill agent disk DIR           the file system of a disk that can fail
//
// SIGTERM and SIGINT stop etcd gracefully, and then the agent. System containers have more modes: see realMain.
func Main(args []string) (status int, ran bool) {
	if len(args) < 3 || args[1] != "agent" {
		return 0, false
	}
	if status, ran := realMain(args[2], args[3:]); ran {
		return status, true
	}
	timerslack.Raise()
	if signal.Ignored(syscall.SIGHUP) { // the host's programs must not inherit the nohup of firedrill
		signal.Notify(make(chan os.Signal, 1), syscall.SIGHUP)
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	var err error
	mode := args[2]
	rest := args[3:]
	switch {
	case mode == "stdio" && len(rest) == 1:
		err = RunOnStdio(ctx, ServeOptions{Host: rest[0]})
	case mode == "socket" && len(rest) == 2:
		err = RunOnSocket(ctx, rest[0], ServeOptions{Host: rest[1]})
	case mode == "disk" && len(rest) == 1:
		err = disk.Serve(rest[0], os.Stdin, os.Stdout)
	case mode == "attach" && len(rest) == 1:
		err = Attach(rest[0])
	default:
		return 0, false
	}
	return exitStatus(err), true
}

// exitStatus prints an error, and returns the status with which the process ends.
func exitStatus(err error) int {
	if err != nil {
		fmt.Fprintln(os.Stderr, "firedrill agent:", err)
		return 1
	}
	return 0
}
