//go:build linux

package agent

import (
	"context"
	"strings"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/version"
)

func TestScripts(t *testing.T) {
	w := boot(t, newMachine(t))
	for _, tt := range []struct {
		name, script   string
		code           int
		stdout, stderr string // stderr: a part of it
	}{
		{"output", "echo out; echo err >&2", 0, "out\n", "err"},
		{"exit code", "exit 7", 7, "", ""},
		{"last command's status", "false", 1, "", ""},
		{"errexit", "set -e; false; echo not reached", 1, "", ""},
		{"failure in the middle", "false; echo reached", 0, "reached\n", ""},
		{"syntax error", "if true; then", 2, "", "sh:1:"},
		{"umask would not reach programs", "umask 077", 2, "", "umask"},
		{"bash is not sh", "a=(1 2)", 2, "", "sh:1:"},
		{"unknown command", "frobnicate --now", 127, "", "sh: frobnicate: not found"},
		{"not a program", "touch /tmp/x; chmod 755 /tmp/x; echo '\x01\x02' > /tmp/x; /tmp/x", 126, "", "sh: /tmp/x: exec format error"},
		{"starts in the root directory", "pwd; echo $HOME; echo ${ETCDCTL_API-unset}", 0, "/\n/root\nunset\n", ""},
		{"path", "echo $PATH", 0, "/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin:/opt/etcd/bin\n", ""},
		{"standard input is empty", "cat; echo end", 0, "end\n", ""},
		{"no /dev/null needed", "echo lost > /dev/null; cat < /dev/null; etcdctl version 2> /dev/null | cat > /dev/null", 0, "", ""},
		{"here-document", "cat > /tmp/doc <<'EOF'\na $b\nEOF\ncat /tmp/doc", 0, "a $b\n", ""},
		{"pipes", "printf 'b\\na\\n' | cat | cat", 0, "b\na\n", ""},
		{"real etcd tools", "etcdutl version", 0, "etcdutl version: " + version.Version + "\nAPI version: " + version.APIVersion + "\n", ""},
		{"a killed command", "kill_me() { etcdctl --endpoints=127.0.0.1:1 watch x & sleep 0.1; }; kill_me; echo done", 0, "done\n", ""},
		{"relative paths", "mkdir -p /tmp/rel && cd /tmp/rel && echo 1 > a && cp a b && mv b c && cat c && rm a && ls", 0, "1\nc\n", ""},
		{"environment", "export A=1; B=2; C=3 etcdctl version > /dev/null; echo $A$B$C", 0, "12\n", ""},
		{"closed pipe", "cat /usr/local/bin/etcd | true", 0, "", ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			out, err := w.Run(within(t, 20*time.Second), tt.script)
			if err != nil {
				t.Fatal(err)
			}
			if out.ExitCode != tt.code || out.Stdout != tt.stdout || !strings.Contains(out.Stderr, tt.stderr) || (tt.stderr == "" && out.Stderr != "") {
				t.Errorf("%s\nexits with %d, prints %q and %q;\nwant %d, %q and %q", tt.script, out.ExitCode, out.Stdout, out.Stderr, tt.code, tt.stdout, tt.stderr)
			}
			if out.Duration <= 0 {
				t.Error("it took no time")
			}
		})
	}
}

// outOfTime does something whose time is up soon after it is seen to have begun,
// however long that took: when what it starts runs, and the pipes are full.
func outOfTime(t *testing.T, begun func() bool, do func(context.Context)) {
	t.Helper()
	ctx, end := context.WithCancelCause(context.Background())
	done := make(chan struct{})
	go func() { defer close(done); do(ctx) }()
	defer func() { end(nil); <-done }()
	becomes(t, "it has begun", begun)
	time.AfterFunc(300*time.Millisecond, func() { end(context.DeadlineExceeded) })
	<-done
}

// What a script leaves in the background ends with it.
func TestScriptLeavesNothing(t *testing.T) {
	w := boot(t, newMachine(t))
	before := len(inhabitants(t, w))
	w.sh(t, "/fake/etcd --stubborn & /fake/etcd --child & (sleep 100; touch /tmp/late) & sleep 0.2; echo on")
	if after := inhabitants(t, w); len(after) > before {
		t.Errorf("still running: %v", after)
	}
}

// inhabitants lists the processes whose root is the machine's.
func inhabitants(t *testing.T, w *world) []string {
	t.Helper()
	return processesIn(t, w.machine.root)
}
