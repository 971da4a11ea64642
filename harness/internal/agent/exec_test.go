//go:build linux

package agent

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/relay"
)

// exec runs a command, and returns what it printed.
func (w *world) exec(t *testing.T, in io.Reader, argv ...string) (code int, stdout, stderr string) {
	t.Helper()
	var out, errs bytes.Buffer
	code, err := w.Exec(within(t, 30*time.Second), argv, harness.Streams{In: in, Out: &out, Err: &errs})
	if err != nil {
		t.Fatalf("%q: %v", argv, err)
	}
	return code, out.String(), errs.String()
}

type writerFunc func([]byte) (int, error)

func (f writerFunc) Write(p []byte) (int, error) { return f(p) }

// silent is input that does not come, until the test has ended.
func silent(t *testing.T) io.Reader {
	r, w := io.Pipe()
	t.Cleanup(func() { _ = w.Close() })
	return r
}

// A command that is out of time ends, with all that it started, whatever it was
// waiting for.
func TestExecOutOfTime(t *testing.T) {
	w := boot(t, newMachine(t))
	for name, c := range map[string]struct {
		argv []string
		in   func(*testing.T) io.Reader
	}{
		"own command":             {argv: []string{"sleep", "60"}},
		"own command that reads":  {argv: []string{"cat"}, in: silent},
		"own command that is fed": {argv: []string{"sleep", "60"}, in: func(*testing.T) io.Reader { return endless{} }},
		"own command that prints": {argv: []string{"cat"}, in: func(*testing.T) io.Reader { return endless{} }},
		"program":                 {argv: []string{"/fake/etcd", "--stubborn"}, in: silent},
		"program that prints":     {argv: []string{"/fake/etcd", "--lines=100000000"}},
		"grandchild":              {argv: []string{"sh", "-c", "/fake/etcd --child --stubborn"}, in: silent},
		"background":              {argv: []string{"sh", "-c", "/fake/etcd --stubborn & wait"}},
		"substitution":            {argv: []string{"sh", "-c", "x=$(/fake/etcd --stubborn)"}},
		"nested":                  {argv: []string{"sh", "-c", "sh -c '/fake/etcd --stubborn | cat'"}},
		"shell that reads":        {argv: []string{"sh"}, in: silent},
		"shell that is fed":       {argv: []string{"sh"}, in: func(*testing.T) io.Reader { return strings.NewReader("while true; do true; done\n") }},
		"builtin that reads":      {argv: []string{"sh", "-c", "read x"}, in: silent},
		"builtin after a program": {argv: []string{"sh", "-c", "/fake/etcd --exit=0; read x"}, in: silent},
	} {
		t.Run(name, func(t *testing.T) {
			var s harness.Streams
			if c.in != nil {
				s.In = c.in(t)
			}
			before, files := len(inhabitants(t, w)), w.openFiles(t)
			runs := strings.Contains(strings.Join(c.argv, " "), "--stubborn")
			begun := func() bool { // the agent has made it an input, and what stays runs
				return w.openFiles(t) > files && (!runs || len(inhabitants(t, w)) > before)
			}
			var code int
			var err error
			outOfTime(t, begun, func(ctx context.Context) { code, err = w.Exec(ctx, c.argv, s) })
			if !errors.Is(err, context.DeadlineExceeded) || !strings.Contains(err.Error(), "m1") {
				t.Errorf("the error is %v", err)
			}
			if code == 0 {
				t.Errorf("within %v the agent did not say that it has ended", relay.HangUpLimit)
			}
			if after := inhabitants(t, w); len(after) > before {
				t.Errorf("still running: %v", after)
			}
		})
	}
	w.sh(t, "true")
}

// openFiles counts the files that the agent has open.
func (w *world) openFiles(t *testing.T) int {
	t.Helper()
	files, err := os.ReadDir(fmt.Sprintf("/proc/%d/fd", w.machine.agent.Process.Pid))
	if err != nil {
		t.Fatal(err)
	}
	return len(files)
}

// What a command leaves in the background goes on, is told, and ends with the host's power.
func TestExecLeavesTheBackgroundRunning(t *testing.T) {
	w := boot(t, newMachine(t))
	ctx := within(t, 20*time.Second)
	left := func(want string) {
		t.Helper()
		if _, err := w.AwaitEtcd(ctx, "what is left running", func(s harness.EtcdState) bool { return s.LeftRunning == want }); err != nil {
			t.Error(err)
		}
	}
	const late = "(sleep 0.3; touch /tmp/late) & echo on"
	if code, out, _ := w.exec(t, nil, "sh", "-c", late); code != 0 || out != "on\n" {
		t.Errorf("it ends with %d, %q", code, out)
	}
	if state, err := w.Etcd(ctx); err != nil || state.LeftRunning != "sh -c "+late {
		t.Errorf("%+v, %v", state, err)
	}
	left("")
	w.sh(t, "test -e /tmp/late")

	// It has ended when what it did to etcd has been seen.
	w.manifest(t)
	w.awaitEtcd(t, "etcd runs", func(s harness.EtcdState) bool { return s.PID != 0 })
	w.exec(t, nil, "sh", "-c", "(sleep 0.1; echo '    - --another' >>"+harness.ManifestPath+") &")
	if state := w.awaitEtcd(t, "it has ended", func(s harness.EtcdState) bool { return s.LeftRunning == "" }); state.Exits != 1 {
		t.Errorf("it has ended, and the etcd without its flag is still %s", state)
	}
	w.exec(t, nil, "sh", "-c", "(sleep 0.1; rm "+harness.ManifestPath+") &")
	if state := w.awaitEtcd(t, "it has ended", func(s harness.EtcdState) bool { return s.LeftRunning == "" }); state.PID != 0 {
		t.Errorf("it has ended, and etcd is still %s", state)
	}

	if code, _, _ := w.exec(t, nil, "sh", "-c", "sh -c '/fake/etcd --stubborn & sleep 0.1'"); code != 0 {
		t.Errorf("it ends with %d", code)
	}
	left("sh -c sh -c '/fake/etcd --stubborn & sleep 0.1'")
	if err := w.PowerOff(ctx); err != nil {
		t.Fatal(err)
	}
	if found := processesIn(t, w.machine.root); len(found) > 0 {
		t.Errorf("still running: %v", found)
	}
}

// A process that left its command's process group and holds its output open holds
// nobody up, whether it prints or not. What the command printed is all there.
func TestExecEscaped(t *testing.T) {
	for name, does := range map[string]string{"silent": "--stubborn", "printing": "--lines=1000000000"} {
		t.Run(name, func(t *testing.T) {
			w := boot(t, newMachine(t))
			// Either process outlasts the timeout of exec, which fails the test if the command waits for it.
			code, out, _ := w.exec(t, nil, "sh", "-c", "/fake/etcd --print=begun --escaped="+does+" --print=ended --exit=4 2>&1")
			if code != 4 {
				t.Errorf("got the exit status %d, want 4", code)
			}
			var pid int
			if _, err := fmt.Sscanf(out, "begun\nchild %d\n", &pid); err != nil || !strings.Contains(out, "ended\n") {
				t.Fatalf("it prints %.200q", out)
			}
			if does == "--stubborn" {
				if !alive(pid) {
					t.Fatalf("process %d has ended, want it to outlive the command", pid)
				}
				if err := syscall.Kill(pid, syscall.SIGKILL); err != nil {
					t.Error(err)
				}
			}
			awaitGone(t, pid)
		})
	}
}

// What a command did to the manifest is in the state when it has ended.
func TestExecManifest(t *testing.T) {
	w := boot(t, newMachine(t))
	if code, _, errs := w.exec(t, strings.NewReader(fakeManifest()), "sh", "-c", "cat > "+harness.ManifestPath); code != 0 {
		t.Fatal(errs)
	}
	if state, err := w.Etcd(within(t, 10*time.Second)); err != nil || state.PID == 0 {
		t.Errorf("etcd is %v, %v", state, err)
	}
	if code, out, errs := w.exec(t, nil, "pidof", "etcd"); code != 0 || out == "" {
		t.Errorf("pidof etcd: %d, %q, %q", code, out, errs)
	}
	for i, signal := range []string{"-STOP", "-SIGCONT"} {
		if code, _, errs := w.exec(t, nil, "sh", "-c", "kill "+signal+" $(pidof etcd)"); code != 0 {
			t.Errorf("kill %s: %d, %s", signal, code, errs)
		}
		if _, err := w.AwaitEtcd(within(t, 10*time.Second), "etcd got "+signal, func(s harness.EtcdState) bool { return s.Paused == (i == 0) }); err != nil {
			t.Error(err)
		}
	}
}

// A command that ends without reading a large input ends at once.
func TestExecReturnsDespiteUnreadInput(t *testing.T) {
	w := boot(t, newMachine(t))
	for range 30 {
		input := io.LimitReader(zeros{}, 100<<20)
		if code, out, _ := w.exec(t, input, "sh", "-c", "for i in 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19 20; do echo $i; done; exit 1"); code != 1 || len(out) != 51 {
			t.Fatalf("%d, %q", code, out)
		}
	}
}

type zeros struct{}

func (zeros) Read(p []byte) (int, error) { return len(p), nil }
