package bastion

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"sync"
	"syscall"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/operation"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/relay"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// Estate is the backend of a Server. It carries out calls on a drill's hosts, backups and clients.
type Estate interface {
	// Do carries out one call, which has passed Call.Check. It is called concurrently. When the caller disconnects or the
	// bastion closes, ctx is canceled and the streams fail, and Do must return. A *Refusal means that the request cannot be
	// carried out; any other error is an internal error. The caller receives the error's text after the output.
	Do(ctx context.Context, c Call, s harness.Streams) (code int, err error)
}

// Refusal is the error of a request that an Estate cannot carry out, as opposed to an internal error. Examples are an unknown
// host, a host that is powered off, and a damaged backup.
type Refusal struct{ Err error }

// Refuse returns a *Refusal whose message is formatted by fmt.Errorf.
func Refuse(format string, args ...any) error { return &Refusal{fmt.Errorf(format, args...)} }

func (r *Refusal) Error() string { return r.Err.Error() }

// Unwrap returns the reason.
func (r *Refusal) Unwrap() error { return r.Err }

// The exit codes that Do returns with an error.
const (
	CodeRefused = 1 // the error is a *Refusal
	CodeBroke   = 3 // any other error
)

// MostPath is the maximum length in bytes of a Unix socket path that works on every system.
const MostPath = 99

// The file names of the socket. A game day uses a distinct name, so that shells can discover it.
const (
	socketName    = "bastion.sock"
	gameDaySocket = "gameday.sock"
)

// errOver ends calls that are under way when the server is closed.
var errOver = errors.New("the drill is over, so this command was stopped")

// Server accepts calls on a Unix socket and passes them to an Estate. Serve must be called only once.
type Server struct {
	listener *net.UnixListener
	ctx      context.Context // the parent context of every call
	end      context.CancelCauseFunc

	mu    sync.Mutex
	crash error // the first panic of the estate
}

// Listen opens the socket in a directory. Only its owner can use it. Close removes it.
func Listen(dir string) (*Server, error) { return listen(filepath.Join(dir, socketName)) }

// ListenToTeam is Listen for a game day: see GameDaySocket.
func ListenToTeam(dir string) (*Server, error) { return listen(GameDaySocket(dir)) }

// GameDaySocket returns the socket path of the game day whose workspace (operator.Desk) is dir.
func GameDaySocket(dir string) string { return filepath.Join(dir, gameDaySocket) }

func listen(path string) (*Server, error) {
	dir := filepath.Dir(path)
	path, err := filepath.Abs(path)
	if err != nil {
		return nil, fmt.Errorf("open the drill's control socket in %s: %w", dir, err)
	}
	if len(path) > MostPath {
		return nil, hint.Add(fmt.Errorf("open the drill's control socket at %s: Unix socket paths are limited to %d bytes, but this path has %d",
			path, MostPath, len(path)),
			"set TMPDIR to a directory with a shorter path")
	}
	listener, err := net.ListenUnix("unix", &net.UnixAddr{Name: path, Net: "unix"})
	if err != nil {
		return nil, fmt.Errorf("open the drill's control socket at %s: %w", path, err)
	}
	if err := os.Chmod(path, 0o600); err != nil {
		return nil, errors.Join(fmt.Errorf("open the drill's control socket at %s: %w", path, err), listener.Close())
	}
	s := &Server{listener: listener}
	s.ctx, s.end = context.WithCancelCause(context.Background())
	return s, nil
}

// Path returns the absolute path of the socket: the value of realstep.SocketVariable.
func (s *Server) Path() string { return s.listener.Addr().String() }

// Serve takes calls, several at a time, and returns when all have ended after Close. A panic
// of the estate ends only its own call: the caller gets it as an error, and Serve returns it.
// Any other error means that no more calls can be taken.
func (s *Server) Serve(e Estate) error {
	var calls sync.WaitGroup
	for {
		conn, err := s.listener.AcceptUnix()
		if err == nil {
			calls.Go(func() { s.answer(conn, e) })
			continue
		}
		if shortOfFiles(err) && s.ctx.Err() == nil {
			<-time.After(acceptPause) // callers wait in the socket's queue
			continue
		}
		if s.ctx.Err() != nil {
			err = nil // closed
		} else {
			err = fmt.Errorf("accept connections at %s: %w", s.Path(), err)
		}
		s.end(errOver)
		calls.Wait()
		return errors.Join(err, s.crash)
	}
}

// acceptPause is how long Serve waits before it accepts again after running out of file descriptors or memory.
const acceptPause = 50 * time.Millisecond

func shortOfFiles(err error) bool {
	return errors.Is(err, syscall.EMFILE) || errors.Is(err, syscall.ENFILE) || errors.Is(err, syscall.ENOBUFS) || errors.Is(err, syscall.ENOMEM)
}

// Answer serves one call on a connection that did not come from a Server's socket, and closes the connection. Canceling ctx
// cancels the call. It returns an error only if the Estate panicked.
func Answer(ctx context.Context, conn net.Conn, e Estate) error {
	s := &Server{ctx: ctx}
	s.answer(conn, e)
	return s.crash
}

// answer answers one call.
func (s *Server) answer(conn net.Conn, e Estate) {
	defer conn.Close()
	// Close does not wait for a caller that sends nothing.
	forget := context.AfterFunc(s.ctx, func() { _ = conn.SetReadDeadline(time.Now()) })
	buffered := bufio.NewReader(conn)
	var call Call
	call, err := operation.ReadCall(buffered)
	if !forget() || (err != nil && !errors.Is(err, operation.ErrNoCall)) {
		return // closed, or the caller is gone
	}
	if call.Verb == realstep.Verb && call.Check() == nil {
		defer context.AfterFunc(s.ctx, func() { _ = conn.SetDeadline(time.Now()) })()
		if _, err := s.do(s.ctx, e, call, harness.Streams{In: buffered, Out: conn, Err: io.Discard}); err != nil {
			_, _ = fmt.Fprintln(conn, words.FirstLine(err.Error())) // the caller may be gone
		}
		return
	}
	// An error means that the caller is gone before it was answered.
	_ = relay.Serve(s.ctx, begun{conn, buffered}, func(ctx context.Context, streams harness.Streams) (int, error) {
		if err == nil {
			err = call.Check()
		}
		if err != nil {
			return CodeRefused, err
		}
		return s.do(ctx, e, call, streams)
	})
}

// begun is a connection whose request line has been read. Further reads use the same buffer, which may hold the next bytes.
type begun struct {
	net.Conn
	ahead *bufio.Reader
}

func (b begun) Read(p []byte) (int, error) { return b.ahead.Read(p) }

// do carries out a call.
func (s *Server) do(ctx context.Context, e Estate, call Call, streams harness.Streams) (code int, err error) {
	crash := crew.Caught(func() { code, err = e.Do(ctx, call, streams) })
	var no *Refusal
	switch {
	case crash != nil:
		s.mu.Lock()
		if s.crash == nil {
			s.crash = fmt.Errorf("%s %s: the drill itself panicked: %w", call.Verb, call.Args, crash)
		}
		s.mu.Unlock()
		return CodeBroke, hint.Add(fmt.Errorf("firedrill itself panicked: %w", crash), "please report this")
	case err == nil:
		return code, nil
	case s.ctx.Err() != nil:
		return CodeBroke, context.Cause(s.ctx)
	case errors.As(err, &no):
		return CodeRefused, err
	}
	return CodeBroke, err
}

// Close stops accepting calls and cancels those in progress. Serve returns once they have finished. A caller that does not read
// its output delays Serve by at most relay.HangUpLimit. An Estate that ignores its context delays Serve until it returns.
func (s *Server) Close() error {
	s.end(errOver)
	if err := s.listener.Close(); !errors.Is(err, net.ErrClosed) {
		return err
	}
	return nil
}
