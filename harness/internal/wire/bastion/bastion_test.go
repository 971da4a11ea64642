package bastion

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/google/go-cmp/cmp"
	"go.uber.org/goleak"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/operation"
)

// callerMark has the test binary be a caller of its own: a program that can be
// killed.
const callerMark = "FIREDRILL_TEST_CALLER"

func TestMain(m *testing.M) {
	if Main(os.Args) {
		return
	}
	if slices.Contains(operation.Tools, filepath.Base(os.Args[0])) {
		playTool(os.Args[1:])
	}
	if socket := os.Getenv(callerMark); socket != "" {
		code, err := Do(context.Background(), socket, Call{Verb: Exec, Args: []string{"m1", "sleep", "3600"}}, harness.Streams{In: os.Stdin, Out: os.Stdout, Err: os.Stderr})
		fmt.Fprintln(os.Stderr, code, err)
		os.Exit(code)
	}
	goleak.VerifyTestMain(m)
}

// estate is one that does what a test says.
type estate func(ctx context.Context, c Call, s harness.Streams) (int, error)

func (e estate) Do(ctx context.Context, c Call, s harness.Streams) (int, error) { return e(ctx, c, s) }

// serve serves an estate and returns where. The test fails if Serve does.
func serve(t *testing.T, e Estate) *Server {
	t.Helper()
	server, served := open(t, e)
	t.Cleanup(func() {
		if err := errors.Join(server.Close(), <-served); err != nil {
			t.Error(err)
		}
	})
	return server
}

// open serves an estate. The caller closes the server and reads the result of Serve.
func open(t *testing.T, e Estate) (*Server, <-chan error) {
	t.Helper()
	// t.TempDir is too long for a socket where the test's name is.
	dir, err := os.MkdirTemp("", "bastion-")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := os.Remove(dir); err != nil { // and not RemoveAll: the socket must be gone
			t.Error(err)
		}
	})
	server, err := Listen(dir)
	if err != nil {
		t.Fatal(err)
	}
	served := make(chan error, 1)
	go func() { served <- server.Serve(e) }()
	return server, served
}

func onM1(argv ...string) Call {
	return Call{By: "restore.sh", Verb: Exec, Args: append([]string{"m1"}, argv...)}
}

func TestACallIsCarried(t *testing.T) {
	hostile := "\x80\xff not text, \"quoted\"\n$(rm -rf /)"
	var got Call
	server := serve(t, estate(func(_ context.Context, c Call, s harness.Streams) (int, error) {
		got = c
		fmt.Fprint(s.Err, "told apart")
		n, err := io.Copy(s.Out, s.In)
		if err != nil || n == 0 {
			return 9, fmt.Errorf("copied %d bytes: %w", n, err)
		}
		return 42, nil
	}))
	want := onM1("etcdctl", "", hostile)
	input := strings.Repeat("0123456789", 1<<20)
	var out, errs bytes.Buffer
	code, err := Do(t.Context(), server.Path(), want, harness.Streams{In: strings.NewReader(input), Out: &out, Err: &errs})
	if code != 42 || err != nil {
		t.Errorf("it ended with %d, %v", code, err)
	}
	if out.String() != input || errs.String() != "told apart" {
		t.Errorf("%d bytes of output came, and %q on standard error", out.Len(), errs.String())
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("the estate was asked for something else: %s", diff)
	}
}

func TestAKilledCallerEndsItsCall(t *testing.T) {
	begun, ended := make(chan struct{}), make(chan error, 1)
	server := serve(t, estate(func(ctx context.Context, _ Call, s harness.Streams) (int, error) {
		close(begun)
		// It runs until the caller is gone.
		_, err := io.Copy(s.Out, s.In)
		<-ctx.Done()
		ended <- errors.Join(err, context.Cause(ctx))
		return 0, context.Cause(ctx)
	}))
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	caller := exec.Command(self)
	caller.Env = append(os.Environ(), callerMark+"="+server.Path())
	input, err := caller.StdinPipe() // which stays open: it is not the input that ends
	if err != nil {
		t.Fatal(err)
	}
	defer input.Close()
	if err := caller.Start(); err != nil {
		t.Fatal(err)
	}
	<-begun
	if err := caller.Process.Signal(syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	if err := <-ended; err == nil {
		t.Error("the killed caller's input ended as if it were whole, and its context without a cause")
	}
	if err := caller.Wait(); err == nil {
		t.Error("the caller was not killed")
	}
}

func TestCloseEndsAllCalls(t *testing.T) {
	const callers = 5
	var there sync.WaitGroup
	there.Add(callers)
	var left atomic.Int32
	server, served := open(t, estate(func(ctx context.Context, _ Call, _ harness.Streams) (int, error) {
		left.Add(1)
		defer left.Add(-1)
		there.Done()
		<-ctx.Done()
		return 0, context.Cause(ctx)
	}))
	// One more has connected and says nothing.
	silent, err := net.Dial("unix", server.Path())
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	var running sync.WaitGroup
	for range callers {
		running.Go(func() {
			code, err := Do(t.Context(), server.Path(), onM1("sleep", "3600"), harness.Streams{})
			if code != CodeBroke || err == nil || !strings.Contains(err.Error(), "the drill is over") {
				t.Errorf("a call that was under way ended with %d, %v", code, err)
			}
		})
	}
	there.Wait()
	if err := errors.Join(server.Close(), <-served); err != nil {
		t.Error(err)
	}
	if n := left.Load(); n != 0 {
		t.Errorf("%d calls are left after Serve has returned", n)
	}
	running.Wait()
	if n, err := silent.Read(make([]byte, 1)); n != 0 || !errors.Is(err, io.EOF) {
		t.Errorf("who said nothing reads %d bytes, %v", n, err)
	}
	// After Close there is no answer.
	code, err := Do(t.Context(), server.Path(), onM1("true"), harness.Streams{})
	if code != CodeBroke || !errors.Is(err, ErrGone) {
		t.Errorf("a call after Close ended with %d, %v", code, err)
	}
	if err := server.Close(); err != nil {
		t.Errorf("closing it again: %v", err)
	}
}

// A killed drill leaves a socket that does not answer.
func TestNoAnswer(t *testing.T) {
	dir := t.TempDir()
	for name, path := range map[string]string{"no file": filepath.Join(dir, "none"), "a file": filepath.Join(dir, "s")} {
		if name == "a file" {
			l, err := net.ListenUnix("unix", &net.UnixAddr{Name: path, Net: "unix"})
			if err != nil {
				t.Fatal(err)
			}
			l.SetUnlinkOnClose(false)
			if err := l.Close(); err != nil {
				t.Fatal(err)
			}
		}
		code, err := Do(t.Context(), path, onM1("true"), harness.Streams{})
		if code != CodeBroke || !errors.Is(err, ErrGone) {
			t.Errorf("%s: %d, %v", name, code, err)
		}
	}
}

// The drill's process dies in the middle of a call.
func TestTheDrillDies(t *testing.T) {
	path := filepath.Join(t.TempDir(), "s")
	l, err := net.Listen("unix", path)
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	go func() {
		conn, err := l.Accept()
		if err != nil {
			return
		}
		_, _ = conn.Read(make([]byte, 1))
		_ = conn.Close()
	}()
	code, err := Do(t.Context(), path, onM1("true"), harness.Streams{})
	if code != CodeBroke || !errors.Is(err, ErrGone) {
		t.Errorf("%d, %v", code, err)
	}
}

func TestThePathIsTooLong(t *testing.T) {
	dir := filepath.Join(t.TempDir(), strings.Repeat("a-long-way-down/", 8))
	if err := os.MkdirAll(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	server, err := Listen(dir)
	if err == nil {
		_ = server.Close()
		t.Fatal("it was opened")
	}
	if text := err.Error(); !strings.Contains(text, dir) || !strings.Contains(text, "hint: ") {
		t.Errorf("the error is %q", text)
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Errorf("left in the directory: %v, %v", left, err)
	}
}

func TestTheSocketIsItsOwners(t *testing.T) {
	server := serve(t, estate(nil))
	info, err := os.Stat(server.Path())
	if err != nil {
		t.Fatal(err)
	}
	if info.Mode().Perm() != 0o600 {
		t.Errorf("its mode is %v", info.Mode())
	}
	if server, err := Listen(filepath.Dir(server.Path())); err == nil {
		_ = server.Close()
		t.Error("a second one was opened at the same path")
	}
}

// A backup that breaks off on its way to a host is not put there.
func TestABackupThatBreaksOff(t *testing.T) {
	put := make(chan error, 1)
	server := serve(t, estate(func(_ context.Context, c Call, s harness.Streams) (int, error) {
		if c.Verb == Backup {
			_, _ = io.WriteString(s.Out, strings.Repeat("x", 1<<20))
			return 0, errors.New("the store does not answer any more")
		}
		_, err := io.Copy(io.Discard, s.In)
		put <- err
		return 0, err
	}))
	backups := t.TempDir()
	code, err := Copy{Socket: server.Path(), Backups: backups, From: filepath.Join(backups, "backup-001.db"), To: "m1:/root/x"}.Run(t.Context())
	if code != CodeBroke || err == nil || !strings.Contains(err.Error(), "the store does not answer any more") {
		t.Errorf("%d, %v", code, err)
	}
	if err := <-put; err == nil {
		t.Error("the host took it for complete")
	}
}

// A panic ends only its own call, and Serve returns it.
func TestAPanic(t *testing.T) {
	server, served := open(t, estate(func(_ context.Context, c Call, _ harness.Streams) (int, error) {
		if c.Verb == Off {
			panic("a nil map")
		}
		return 7, nil
	}))
	code, err := Do(t.Context(), server.Path(), Call{Verb: Off, Args: []string{"m1"}}, harness.Streams{})
	if code != CodeBroke || err == nil || !strings.Contains(err.Error(), "a nil map") || !strings.Contains(err.Error(), "hint: please report this") {
		t.Errorf("it ended with %d, %v", code, err)
	}
	if code, err := Do(t.Context(), server.Path(), onM1("true"), harness.Streams{}); code != 7 || err != nil {
		t.Errorf("the next call ended with %d, %v", code, err)
	}
	if err := server.Close(); err != nil {
		t.Error(err)
	}
	if err := <-served; err == nil || !strings.Contains(err.Error(), "a nil map") || !strings.Contains(err.Error(), "off [m1]") {
		t.Errorf("Serve returned %v", err)
	}
}
