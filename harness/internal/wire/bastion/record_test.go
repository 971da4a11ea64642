package bastion

import (
	"bufio"
	"context"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/operation"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
)

// stepLog is an estate that keeps each step and its result. It refuses the command "refused".
type stepLog struct {
	steps   chan realstep.Step
	results chan realstep.Result
}

func (l stepLog) Do(_ context.Context, c Call, s harness.Streams) (int, error) {
	step, _ := realstep.Of(c)
	if step.Command == "refused" {
		return 0, Refuse("the game day is paused")
	}
	result, err := realstep.Await(s.In, s.Out)
	l.steps <- step
	l.results <- result
	return result.Code, err
}

// forced runs a command as sshd's ForceCommand does, and returns what it printed and how it ended.
func forced(t *testing.T, socket, command, input string, env ...string) string {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), self, "record", "ssh")
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), realstep.SocketVariable + "=" + socket, realstep.PlaceVariable + "=r.sh:3", "SSH_ORIGINAL_COMMAND=" + command}
	cmd.Env = append(cmd.Env, env...)
	var out, errOut strings.Builder
	cmd.Stdin, cmd.Stdout, cmd.Stderr = strings.NewReader(input), &out, &errOut
	if err := cmd.Run(); cmd.ProcessState == nil {
		t.Fatal(err)
	}
	return out.String() + "|" + errOut.String() + "|" + cmd.ProcessState.String()
}

func TestAnSSHCommandIsRecordedAndRunsAsItWould(t *testing.T) {
	log := stepLog{make(chan realstep.Step, 9), make(chan realstep.Result, 9)}
	socket := serve(t, log).Path()
	const command = `cat; printf "${SSH_ORIGINAL_COMMAND-unset}" >&2; exit 5`
	for _, socket := range []string{socket, filepath.Join(t.TempDir(), "no-drill")} {
		if got, want := forced(t, socket, command, "input"), "input|unset|exit status 5"; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	if diff := cmp.Diff(realstep.Step{Kind: realstep.SSH, Place: "r.sh:3", Command: command}, <-log.steps); diff != "" {
		t.Error(diff)
	}
	if diff := cmp.Diff(realstep.Result{Code: 5, Input: []byte("input"), Stdout: "input", Stderr: "unset"}, <-log.results); diff != "" {
		t.Error(diff)
	}
	large := strings.Repeat("\x00", 4*operation.MostLine)
	for _, tt := range [][3]string{
		{"kill -TERM $$", "", "||signal: terminated"},
		{"(while kill -0 $$; do :; done 2>/dev/null; printf late) &", "", "late||exit status 0"},
		{"refused", "", "|firedrill: the game day is paused\n|exit status 1"},
		{"cat", large, large + "||exit status 0"},
	} {
		if got := forced(t, socket, tt[0], tt[1]); got != tt[2] {
			t.Errorf("%s: got %.80q, want %.80q", tt[0], got, tt[2])
		}
	}
}

func TestOnlyTheInputOfAnSSHSessionStandsForItsTerminal(t *testing.T) {
	const isTerminal = `test "$(readlink /proc/self/fd/0)" = "$FIREDRILL_TERMINAL"`
	for command, want := range map[string]string{isTerminal: "0", "echo | " + isTerminal: "1", "exec </dev/null; " + isTerminal: "1"} {
		got := forced(t, filepath.Join(t.TempDir(), "no-drill"), command, "", realstep.TerminalVariable+"=1")
		if got != "||exit status "+want {
			t.Errorf("%s: got %q, want the status %s", command, got, want)
		}
	}
}

func TestAnSSHCommandDoesNotWaitForOtherPackages(t *testing.T) {
	cmd := exec.CommandContext(t.Context(), os.Args[0], "record", "ssh")
	cmd.Env = []string{"GODEBUG=inittrace=1", "SSH_ORIGINAL_COMMAND=:", realstep.SocketVariable + "=" + filepath.Join(t.TempDir(), "no-drill")}
	trace, err := cmd.CombinedOutput()
	if err != nil || !strings.Contains(string(trace), "init os @") || strings.Contains(string(trace), "init net @") {
		t.Errorf("want it to end after the init of os, and before that of net; got %v:\n%s", err, trace)
	}
}

// scriptLog is an estate that keeps the lines of a script's connection, up to its result.
type scriptLog chan []string

func (l scriptLog) Do(_ context.Context, _ Call, s harness.Streams) (int, error) {
	_, err := io.WriteString(s.Out, "begin\n")
	var events []string
	for lines := bufio.NewScanner(s.In); lines.Scan() && !strings.HasPrefix(lines.Text(), "{"); {
		events = append(events, lines.Text())
	}
	l <- events
	return 0, err
}

func TestAScriptsResultFollowsItsLastEvent(t *testing.T) {
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	log := make(scriptLog, 1)
	cmd := exec.CommandContext(t.Context(), self, "record", "script", "/bin/sh", "-c", "seq 100000 >/dev/fd/251")
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), realstep.SocketVariable + "=" + serve(t, log).Path()}
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	if got := len(<-log); got != 100000 {
		t.Errorf("got %d events before the result, want 100000", got)
	}
}
