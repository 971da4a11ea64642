package workstation

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
)

// runScript runs a harmless script on this machine, plain and traced. It returns the steps as "PLACE COMMAND=STATUS", in the
// order of their ends, and fails the test if tracing changes the output or the exit status.
func runScript(t *testing.T, interpreter, script string) (steps []string, tr *trace) {
	t.Helper()
	dir := t.TempDir()
	for name, text := range map[string]string{"s.sh": script, "trace.bash": embedded("trace.bash"), "notfound.bash": embedded("notfound.bash"), "traced.sh": tracedPOSIX("s.sh", []byte(script))} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	run := func(text string, in io.Reader, out io.Writer) int {
		cmd := exec.CommandContext(t.Context(), "bash", "-c", "exec 250<&0 251>&1 2>&1 < <(:); exec "+text)
		cmd.Dir, cmd.Stdin, cmd.Stdout, cmd.Env = dir, in, out, []string{"PATH=" + os.Getenv("PATH")}
		if err := cmd.Run(); cmd.ProcessState == nil {
			t.Fatal(err)
		}
		return cmd.ProcessState.ExitCode()
	}
	var want, got strings.Builder
	wantCode := run(interpreter+" s.sh", nil, &want)

	replies, reply, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer replies.Close()
	defer reply.Close()
	tr = &trace{out: &got, seen: newSightings(), reply: reply, rounds: map[string]int{}, begin: func(s realstep.Step) func(*realstep.Result) {
		return func(r *realstep.Result) {
			if r == nil {
				return // the last command of a job
			}
			step := fmt.Sprintf("%s %s=%d", placeOf(s.Place), s.Command, r.Code)
			if r.Tolerated {
				step += ", tolerated"
			}
			steps = append(steps, step)
		}
	}}
	code := run(map[string]string{"bash": "env BASH_ENV=./trace.bash bash s.sh", "sh": "sh -c '. ./traced.sh' s.sh"}[interpreter], replies, tr)
	tr.end(code, true)
	if code != wantCode || strings.ReplaceAll(got.String(), "./traced.sh: ", "") != want.String() { // dash names the file that it reads
		t.Errorf("traced, it exits with %d and prints\n%s\nwant %d and\n%s", code, &got, wantCode, &want)
	}
	return steps, tr
}

func TestTracingChangesNothingThatAScriptSees(t *testing.T) {
	for _, script := range []string{
		"set -u\nX=1 env >/dev/null; ! ls -d / >&2; 2>&1 ls -d /; echo `basename /a` $(ls -d / # x\n)\nsort <<E | uniq\n$(basename /b)\nE\n(exit 3); expr $? + 1",
		"absent-tool 2>/dev/null; echo $?; command -v absent-tool || echo none; [ ! -f none ] && ls -d \\\n / # x",
		"f() { echo $? $1; }; false; echo \"$(f a)\" `f b`",
		"false; echo $?; (exit 7); echo $?",
		"set -eu\nfalse || echo $?\n! true\nif false; then echo no; else echo $?; fi\nfalse\necho not reached",
		"trap 'echo bye $?' EXIT\nf() { return 3; }\nf || echo $?\nf",
		"IFS=:; set -- a 'b c'; echo \"$*\" $#; echo s.*",
		"printf 'no newline'; printf '\\036fire'; cat <<E\n$0 it's\nE\n",
		"for x in 1 2; do case $x in 1) echo one ;; *) echo $(echo two) | tr t T ;; esac; done",
		"echo a | { read x; echo $x; }; read y; echo $?; sleep 0 & wait $!",
	} {
		runScript(t, "bash", script)
		runScript(t, "sh", script)
	}
	for _, script := range []string{
		`echo a b; echo "$_"; false | true; echo "${PIPESTATUS[*]}"; [[ abc =~ (b) ]]; echo "${BASH_REMATCH[1]}"`,
		`h() { :; }; g() { trap 'echo returned' RETURN; h; echo after h; }; g`,
		`absent-tool a; echo $?; f() { absent-tool; }; f`,
		`trap -p EXIT; trap 'echo bye' EXIT; echo "$(trap -p EXIT)"`,
		`old=$(trap -p EXIT); echo "[$old]"`,
		`set -eux; f() { exit 3; }; f`,
		`kill $$; echo not reached`,
		// The signal is repeated, because a bash with an EXIT trap can miss one that arrives just as it begins to wait.
		`sh -c 'while kill $PPID; do sleep 0.5; done' 2>/dev/null; echo not reached`,
		`exec sh -c 'exit 4'`,
		`set -eE; trap 'echo error' ERR; exec 251>&-; exit 3`,
		`set -x; echo traced; set +x; read <<<kept; echo "$REPLY"`,
		`set -E; trap 'echo line $LINENO: $BASH_COMMAND' ERR; f() { false; }; f`,
		`printf() { echo own; }; read() { echo own; }; printf; read`,
	} {
		runScript(t, "bash", script)
	}
}

func TestEachCommandIsAStepWithItsLineAndStatus(t *testing.T) {
	const script = "x=1\nf() {\n  test $x = 2\n}\nf\necho a |\n  grep -q b\ntrue\n"
	for interpreter, want := range map[string][]string{
		"bash": {"s.sh:3, called from s.sh:5 test $x = 2=1", "s.sh:6 echo a=0", "s.sh:7 grep -q b=1", "s.sh:8 true=0"},
		"sh":   {"s.sh:3 test $x = 2=1", "s.sh:6 echo a | grep -q b=1", "s.sh:8 true=0"},
	} {
		if got, _ := runScript(t, interpreter, script); !slices.Equal(got, want) {
			t.Errorf("%s: the steps are %q, want %q", interpreter, got, want)
		}
	}
}

func TestACommandThatSucceededDoesNotFailWithItsLine(t *testing.T) {
	const script = "set -uo pipefail; IFS=$'\\n'\nls /absent 2>/dev/null | cat\nif ! ls -d / >/dev/null; then :; else true; fi\n"
	got, _ := runScript(t, "bash", script)
	for _, want := range []string{"s.sh:2 ls /absent 2> /dev/null=2", "s.sh:2 cat=0", "s.sh:3 ls -d / > /dev/null=0"} {
		if !slices.Contains(got, want) {
			t.Errorf("the steps are %q, want %q among them", got, want)
		}
	}
}

func TestAFailureNamesItsCommand(t *testing.T) {
	const head = "set -e\nlog() { echo \"$(echo now) $1\"; }\ncleanup() { log over; true; }\ntrap cleanup EXIT\n"
	for _, command := range []string{`test "$(echo a)" = b`, "echo a | grep b", "exit 3"} {
		for _, interpreter := range []string{"bash", "sh"} {
			if _, tr := runScript(t, interpreter, head+command+"\ntrue\n"); tr.last.place != "s.sh:5" || tr.last.text != command {
				t.Errorf("%s names %+v, want %s", interpreter, tr.last, command)
			}
		}
	}
}

func TestAFailureNamesTheCommandAroundAFunction(t *testing.T) {
	const head = "set -e\nid() { basename /a; }\nbroken() { ls /absent; }\n"
	for line, want := range map[string]string{
		`test "$(id)" = b`:             `test "$(id)" = b`,
		`f() { ls "$(id)" $(id); }; f`: `ls "$(id)" $(id)`,
		`x=$(broken)`:                  "ls /absent",
		`broken "$(id)"`:               "ls /absent",
	} {
		for _, interpreter := range []string{"bash", "sh"} {
			if _, tr := runScript(t, interpreter, head+line+"\ntrue\n"); tr.last.text != want {
				t.Errorf("%s in %s: it names %+v, want %s", line, interpreter, tr.last, want)
			}
		}
	}
}

func TestAFailureNamesNoBackgroundJob(t *testing.T) {
	if _, tr := runScript(t, "bash", "mkfifo fifo$$\n(cat fifo$$; true) &\nsh -c 'echo >fifo$PPID; sleep 0.2; exit 1'\n"); tr.last.place != "s.sh:3" {
		t.Errorf("it names %+v", tr.last)
	}
}

func TestEventsMayArriveInPieces(t *testing.T) {
	var out strings.Builder
	tr := &trace{seen: newSightings(), out: &out}
	for _, b := range []byte("one\036two" + eventMark + "command\0370\037100\037s.sh:4\037i\037read answer\nthree\036") {
		_, _ = tr.Write([]byte{b})
	}
	tr.end(1, true)
	if out.String() != "one\036twothree\036" || tr.last.place != "s.sh:4" || len(tr.seen.all()) == 0 {
		t.Errorf("the output is %q, the last command %+v, missing %v", &out, tr.last, tr.seen.all())
	}
}

func TestAJobDoesNotFailWithTheStatusOfAnother(t *testing.T) {
	for nextJob, want := range map[string]int{"b11": 1, "b12": 0} {
		failed := &failedLines{now: newSightings().now}
		tr := &trace{seen: newSightings(), out: io.Discard, rounds: map[string]int{}, begin: failed.begin}
		tr.event([]string{"command", "0", "101", "s.sh:1", "b11", "cp a b"})
		tr.event([]string{"command", "1", "101", "s.sh:2", nextJob, "echo done"})
		if len(failed.lines) != want {
			t.Errorf("after a failure in %s, got the failed lines %v, want %d", nextJob, failed.lines, want)
		}
	}
}

func TestBackgroundJobsNeitherWaitForAReplyNorGetOne(t *testing.T) {
	var replies strings.Builder
	tr := &trace{seen: newSightings(), out: io.Discard, reply: &replies, rounds: map[string]int{}, begin: func(realstep.Step) func(*realstep.Result) { return func(*realstep.Result) {} }}
	// The script has three commands of its own. The fourth line must be left for "cat".
	out := inBash(t, "exec 250<<<$'\\n\\n\\nblock' 251>&1; BASH_ENV=./trace.bash bash s.sh <s.sh; cat <&250", map[string]string{
		"trace.bash": embedded("trace.bash"), "job.sh": "true\ntrue\n",
		"s.sh": "(echo a | while read -r; do true; done) &\ntrue\nbash job.sh &\nwait\n",
	})
	_, _ = tr.Write([]byte(out))
	if !strings.HasSuffix(out, "\nblock\n") || strings.Contains(out, "\n\n") || replies.String() != "\n\n\n" {
		t.Errorf("the replies are %q, and the output is %q", &replies, out)
	}
}

func TestSSHSwallowsNoAnswers(t *testing.T) {
	files := map[string]string{
		"input": "1\n2\n", "fake": "#!/bin/sh\ncat\n",
		"ssh": strings.NewReplacer(ownDir, ".", "/usr/bin/ssh", "./fake").Replace(embedded("ssh")),
	}
	for args, want := range map[string]string{"m1 'ls -t x'": "", "m1 ls -t": "", "-l -t m1 ls": "", "-lroot m1": "", "-qt m1 ls": "2\n", "-p 22 m1 -tt ls": "2\n"} {
		if got := inBash(t, "exec <input; read -r; ./ssh "+args+"; echo left; cat", files); got != want+"left\n2\n" {
			t.Errorf("ssh %s: %q, want the host to get %q", args, got, want)
		}
	}
}

func TestSSHAsksForATerminalOnlyIfItHasOne(t *testing.T) {
	files := map[string]string{
		"input": "", "fake": "#!/bin/sh\necho \"${FIREDRILL_TERMINAL-none}\"\n",
		"ssh": strings.NewReplacer(ownDir, ".", "/usr/bin/ssh", "./fake").Replace(embedded("ssh")),
	}
	const session = `exec < <(:); export FIREDRILL_TERMINAL=$(readlink /proc/self/fd/0); ` // on a host, behind ssh -t
	for command, want := range map[string]string{
		"./ssh -t m1 ls <input": "1", "./ssh m1 ls <input": "none", ": | ./ssh -t m1 ls": "none",
		session + "./ssh -t m2 ls": "1", session + "./ssh m2 ls": "none", session + ": | ./ssh -t m2 ls": "none",
	} {
		if got := inBash(t, command, files); got != want+"\n" {
			t.Errorf("%s: the host gets %q, want %q", command, got, want)
		}
	}
}

// inBash runs a harmless command in a directory with these files, and returns its output.
func inBash(t *testing.T, text string, files map[string]string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "bash", "-c", text)
	cmd.Dir, cmd.Env = t.TempDir(), []string{"PATH=" + os.Getenv("PATH")}
	for name, content := range files {
		if err := os.WriteFile(filepath.Join(cmd.Dir, name), []byte(content), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return string(out)
}

func TestFailedPageGetsAdvice(t *testing.T) {
	for _, c := range []struct {
		name string
		code int
		want string
	}{{"r.md", 3, "line=N may-fail"}, {"r.sh", 3, ""}} {
		r := &runner{driver: driverOf(loaded(t, c.name, "```sh\ntrue\n```\n"), "ops")}
		said, note := r.advice(&shell{code: c.code})
		if got := said + note; !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%s exits with %d: %q, want %q", c.name, c.code, got, c.want)
		}
	}
}

func TestAShellsMessageNamesTheUsersFile(t *testing.T) {
	var got strings.Builder
	tr := &trace{out: &got, seen: newSightings()}
	fmt.Fprintf(tr, "./r.sh: 3: %s: X: parameter not set\n%s: line 9: X: unbound variable\n", tracedFile, partFile("r.md", 1, 0))
	if want := "./r.sh: 3: X: parameter not set\nr.md: line 9: X: unbound variable\n"; got.String() != want {
		t.Errorf("got %q, want %q", &got, want)
	}
}

func TestADeepPlaceEndsWithTheLineInMain(t *testing.T) {
	const deep = "f() { if (($1)); then f $(($1 - 1)); else cp /dev/null x; fi; }\n"
	const want = "s.sh:1, called from s.sh:1, called from s.sh:1, called from s.sh:2 cp /dev/null x=0"
	for _, script := range []string{"f 4\n", "f 12\n", "main() { f 12; }\nmain\n"} {
		if got, _ := runScript(t, "bash", deep+script); !slices.Contains(got, want) {
			t.Errorf("%q has the steps %q, want %q", script, got, want)
		}
	}
}

func TestAScriptGoesOnIfItsTraceHasNoReader(t *testing.T) {
	script := "set -eE; trap 'exit 9' ERR\n: " + strings.Repeat("0", 2*maxTraced) + "\n[ -f none ] || echo end\n"
	got := inBash(t, "exec 250</dev/null 251>&1 2>&1; FIREDRILL_TRACER=none BASH_ENV=./trace.bash bash s.sh", map[string]string{
		"trace.bash": embedded("trace.bash"), "notfound.bash": embedded("notfound.bash"), "s.sh": script,
	})
	if got != "end\n" {
		t.Errorf("got %q, want only the script's output", got)
	}
}

func TestAFunctionInAVariableDoesNotFailWithTheTestBeforeIt(t *testing.T) {
	const head = "work() { ls -d /; }\nname=work list=(work a)\n"
	want := []string{"s.sh:3, called from s.sh:3 test a = b=1", "s.sh:1, called from s.sh:3, called from s.sh:3 ls -d /=0"}
	for _, call := range []string{`"$@"`, `$1`, `"${name}" a`, `"${list[@]}"`} {
		if got, _ := runScript(t, "bash", head+"f() { test a = b || "+call+"; }; f work a\n"); !slices.Equal(got, want) {
			t.Errorf("%s: the steps are %q, want %q", call, got, want)
		}
	}
}
