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
	"github.com/etcd-firedrill/firedrill/harness/crew"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/operation"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
	"github.com/etcd-firedrill/firedrill/harness/relay"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

// Estate carries out the calls: on hosts, backups and clients.
type Estate interface {
	// Do carries out one call, which has passed Call.Check. Several run at a time. When
	// the caller hangs up or the bastion closes, ctx ends and the streams fail, and Do
	// must return. A *Refusal means that the request cannot be carried out, any other error
	// that the drill broke. The caller gets its text after the output.
	Do(ctx context.Context, c Call, s harness.Streams) (code int, err error)
}

// Refusal is an error of an Estate that is not a fault of the drill: an unknown host, one that
// is off, a damaged backup.
type Refusal struct{ Err error }

// Refuse returns a *Refusal with a text as of fmt.Errorf.
func Refuse(format string, args ...any) error { return &Refusal{fmt.Errorf(format, args...)} }

func (r *Refusal) Error() string { return r.Err.Error() }

// Unwrap returns the reason.
func (r *Refusal) Unwrap() error { return r.Err }

// The exit codes that Do returns with an error.
const (
	CodeRefused = 1 // the error is a *Refusal
	CodeBroke   = 3 // any other
)

// MostPath is how many bytes the path of a Unix socket may have on every system.
const MostPath = 99

// The names of the socket's file. A game day has another one, by which shells find it.
const (
	socketName    = "bastion.sock"
	gameDaySocket = "gameday.sock"
)

// errOver ends calls that are under way when the server is closed.
var errOver = errors.New("the drill is over, so this command was stopped")

// Server takes calls. Serve is called once.
type Server struct {
	listener *net.UnixListener
	ctx      context.Context // of every call
	end      context.CancelCauseFunc

	mu    sync.Mutex
	crash error // the first panic of the estate
}

// Listen opens the socket in a directory. Only its owner can use it. Close removes it.
func Listen(dir string) (*Server, error) { return listen(filepath.Join(dir, socketName)) }

// ListenToTeam is Listen for a game day: see GameDaySocket.
func ListenToTeam(dir string) (*Server, error) { return listen(GameDaySocket(dir)) }

// GameDaySocket returns the path of the socket of a game day whose desk is in dir.
func GameDaySocket(dir string) string { return filepath.Join(dir, gameDaySocket) }

func listen(path string) (*Server, error) {
	dir := filepath.Dir(path)
	path, err := filepath.Abs(path)
	if err != nil {
		return nil, fmt.Errorf("open the drill's control socket in %s: %w", dir, err)
	}
	if len(path) > MostPath {
		return nil, hint.Add(fmt.Errorf("open the drill's control socket at %s: Unix socket paths are limited to %d bytes, but this path has %d", path, MostPath, len(path)),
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

// Path returns the absolute path of the socket: the value of SocketVariable.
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

// acceptPause is how long no call is taken if there is no file descriptor for it.
const acceptPause = 50 * time.Millisecond

func shortOfFiles(err error) bool {
	return errors.Is(err, syscall.EMFILE) || errors.Is(err, syscall.ENFILE) || errors.Is(err, syscall.ENOBUFS) || errors.Is(err, syscall.ENOMEM)
}

// Answer answers one call that came by another way than a Server's socket, and closes the connection. The call is ended
// when ctx is. The error is a panic of the estate.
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
	buffered := bufio.NewReaderSize(conn, operation.MostLine)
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

// begun is a connection from which more than the call was read.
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

// Close takes no more calls and ends those that are under way. Serve returns when they have
// ended: a caller that reads nothing delays that by relay.HangUpLimit at most, an Estate that
// ignores its context for as long as it runs.
func (s *Server) Close() error {
	s.end(errOver)
	if err := s.listener.Close(); !errors.Is(err, net.ErrClosed) {
		return err
	}
	return nil
}
