//go:build linux

package shell

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/child"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

func TestProgramHasItsStreamsAndItsStatus(t *testing.T) {
	for _, c := range []struct {
		argv []string
		out  string
		code int
	}{
		{[]string{"sh", "-c", "cat; exit 3"}, "typed", 3},
		{[]string{"sh", "-c", "kill -9 $$"}, "", 137},
		{[]string{"no-such-program"}, "", exitNotFound},
		{[]string{"/no/such/program"}, "", exitNotFound},
		{[]string{"/etc"}, "", exitNotRun},
	} {
		var out strings.Builder
		code := ExecProgram(t.Context(), c.argv, harness.Streams{In: strings.NewReader("typed"), Out: &out, Err: io.Discard})
		if code != c.code || out.String() != c.out {
			t.Errorf("%q: status %d and output %q, want %d and %q", c.argv, code, &out, c.code, c.out)
		}
	}
}

func TestCancelledProgramEndsWithItsDescendants(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	var pid int
	out := writerFunc(func(p []byte) (int, error) {
		pid, _ = strconv.Atoi(strings.TrimSpace(string(p)))
		cancel()
		return len(p), nil
	})
	ExecProgram(ctx, []string{"sh", "-c", `setsid sh -c 'echo $$; exec sleep 60' & wait`}, harness.Streams{In: strings.NewReader(""), Out: out, Err: io.Discard})
	eventually(t, "the child in its own session has ended", func() bool { _, runs := child.StatOf(pid); return pid != 0 && !runs })
}

func TestBackgroundJobOfAProgramRunsOnAndMayPrint(t *testing.T) {
	gate := filepath.Join(t.TempDir(), "gate")
	const script = `(for i in $(seq 600); do test -e "$0" && break; sleep 0.05; done; echo late && touch "$0.passed") &`
	ExecProgram(t.Context(), []string{"sh", "-c", script, gate}, harness.Streams{In: strings.NewReader(""), Out: io.Discard, Err: io.Discard})
	if err := os.WriteFile(gate, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the job has printed, and runs on", func() bool { _, err := os.Stat(gate + ".passed"); return err == nil })
}

func eventually(t *testing.T, what string, holds func() bool) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	if err := wait.Until(ctx, wait.Often, what, func(context.Context) (bool, string) { return holds(), "" }); err != nil {
		t.Error(err)
	}
}
