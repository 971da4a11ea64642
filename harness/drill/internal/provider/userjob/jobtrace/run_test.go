package jobtrace

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/verdict/derived"
)

// starters are the ways in which a drill starts a harmless script, which is in $SCRIPT and begins in line 2.
var starters = map[string]struct {
	command  string
	inserted int
}{
	"cron":         {`sed -i '1a . ./prelude' job; bash -c '. ./prelude; bash job'`, 1},
	"a Pod's args": {`BASH_ENV=./prelude FIREDRILL_SCRIPT=job bash -c $'\n'"$SCRIPT"`, 1},
	"a Pod's file": {`BASH_ENV=./prelude FIREDRILL_SCRIPT=container bash job`, 0},
}

// trace runs a script. Its etcdctl fails if the last argument is "bad".
func trace(t *testing.T, starter, script string, env ...string) (_ Run, status int) {
	t.Helper()
	dir := t.TempDir()
	script = "#!/bin/bash\n" + script + "\n"
	for name, text := range map[string]string{
		"job": script, "prelude": strings.ReplaceAll(Prelude, Dir, "."), "foreign": "helper() {\n  etcdctl bad\n}\n",
		"etcdctl": "#!/bin/sh\ncase $* in *bad) echo refused >&2; exit 5 ;; esac\n",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	cmd := exec.CommandContext(t.Context(), "bash", "-c", starters[starter].command)
	cmd.Dir = dir
	cmd.Env = append([]string{"PATH=" + dir + ":" + os.Getenv("PATH"), "SCRIPT=" + script}, env...)
	if err := cmd.Run(); cmd.ProcessState == nil {
		t.Fatal(err)
	}
	log, err := os.ReadFile(filepath.Join(dir, "log"))
	if err != nil {
		t.Fatal(err)
	}
	return Run{Log: string(log), Files: []File{{Path: "job", Source: "job", Text: script, Inserted: starters[starter].inserted}}}, cmd.ProcessState.ExitCode()
}

// evaluate returns the record of a job that left no file.
func evaluate(run Run, status int) *harness.BackupJobRecord {
	commands, probes := run.Commands(status)
	return derived.JobFaults(&harness.BackupJobRecord{
		Failure: &harness.JobFailure{ExitCode: status}, Trace: &harness.JobTrace{Commands: commands, Sightings: probes, WroteNothing: true},
	})
}

func TestTheCommandAtFault(t *testing.T) {
	for _, c := range []struct{ script, want string }{ // LINE=STATUS MESSAGE
		{"etcdctl bad\nrmdir none", "2=5 refused"},
		{"[ -d none ] && echo old\netcdctl bad |\n  cat >\"$(date +%s)\"\necho done", "3=5 refused, in a pipe"},
		{"IFS=:\nset -ux\netcdctl bad 2>&1 | cat | cat\nset +x", "4=5"},
		{"etcdctl snapshot save bad || true\nrm -f old", "2=5 refused"},
		{"etcdctl snapshot save bad || etcdctl snapshot save good", "0=0"},
		{"for e in bad good; do\n  etcdctl $e && break\ndone", "0=0"},
		{"rmdir none || mkdir none\n[ a = b ] || exit 0", "0=0"},
		{"if ! etcdctl bad; then\n  rm -f part\n  touch failed\n  exit 1\nfi", "2=5 refused"},
		{"etcdctl bad || { rm -f part; exit 1; }", "2=5 refused"},
		{"etcdctl bad || (echo sorry >&2; exit 1)", "2=5 refused"},
		{"set -e\nid=$(etcdctl bad)", "3=5 refused"},
		{"set -e\nid() {\n  etcdctl bad\n}\nx=$(id)", "4=5 refused"},
		{"set -e\n(\n  etcdctl bad\n)", "4=5 refused"},
		{"echo bad | while read -r e; do\n  etcdctl $e\ndone", "3=5 refused"},
		{"set -e\ntrap 'rmdir none' ERR EXIT\netcdctl bad", "4=5 refused"},
		{". ./foreign\nhelper\necho done", "3=5 refused"},
		{"exec etcdctl bad", "2=5 refused"},
		{"absent-tool 2>/dev/null && echo sent\nexit 0", "2=127 absent-tool: command not found"},
		{"set -eu\necho $NONE", "3=1 NONE: unbound variable"},
		{"set -e\nls | grep -q none", "3=1"},
		{"touch a.db\nls *.db | xargs rm", "3=0"},
	} {
		for starter := range starters {
			run, status := trace(t, starter, c.script)
			f := evaluate(run, status).Failure
			got := fmt.Sprintf("%d=%d %s", f.Line, f.CommandExitCode, f.Output)
			if f.InPipe {
				got += ", in a pipe"
			}
			if !strings.HasPrefix(got, c.want) {
				t.Errorf("%q from %s: got %q, want %q; the log is %q", c.script, starter, got, c.want, run.Log)
			}
		}
	}
}

func TestOnlyAProgramThatTheJobInsistsOnIsMissing(t *testing.T) {
	for script, want := range map[string]bool{
		"if ! command -v absent2 >/dev/null; then echo install it; exit 1; fi": true,
		"need() { type \"$1\" &>/dev/null || exit 1; }\nneed sh\nneed absent2": true,
		"for p in sh absent2; do\n  hash \"${p}\" 2>/dev/null || exit 0\ndone": true,
		"tool=$(command -v absent2)\n[ -n \"$tool\" ] || exit 1":               true,
		"command -v absent2 && fast=1\n[ -d none ] || exit 1":                  false,
		"command -v absent2 && fast=1\n[ \"$ROLE\" = leader ] || exit 1":       false,
		"etcdctl bad\ncommand -v absent2 && absent2\nexit 1":                   false,
		"etcdctl snapshot save elsewhere\ncommand -v absent2 && absent2":       false,
	} {
		seen := evaluate(trace(t, "cron", script)).Trace.Sightings
		if got := len(seen) == 1 && seen[0].Missing.Name == "absent2"; got != want {
			t.Errorf("%q: got %+v, want a sighting: %v", script, seen, want)
		}
	}
}

func TestTheLineThatPrunes(t *testing.T) {
	for _, script := range []string{"rm -f none\nls kept/* |\n  xargs rm", "prune() {\n  rm kept/a\n}\ntrap prune EXIT\ntrue"} {
		run, _ := trace(t, "cron", "mkdir kept; echo data >kept/a\n"+script, "FIREDRILL_BACKUP_DIRS=kept", "FIREDRILL_BACKUP_BYTES=1")
		lines := slices.DeleteFunc(run.Lines(), func(l Line) bool { return !l.Prunes })
		if len(lines) != 1 || lines[0].Start.Line != 4 {
			t.Errorf("%q: got %+v, want line 4", script, lines)
		}
	}
}

func TestATraceOmitsLiteralsThatExplainNothing(t *testing.T) {
	run, status := trace(t, "cron", `export A=sesame; declare -x B=sesame; readonly C=sesame; D="sesame$A"; E=$(echo sesame); F=(sesame)
notify() { etcdctl "$1"; }
notify https://hook/sesame; G=sesame etcdctl "${H:-sesame}"; [[ $A == sesame ]]; for i in sesame; do :; done
etcdctl https://hook/sesame/bad || true
notify https://hook/sesame/bad || true
etcdctl bad <<END
sesame
END`)
	commands, _ := run.Commands(status)
	if got := fmt.Sprint(commands); strings.Contains(got, "sesame") || !strings.Contains(got, "etcdctl bad") {
		t.Errorf("got %s, want the failed command and no sesame", got)
	}
}

func TestALongLoopIsShortened(t *testing.T) {
	run, _ := trace(t, "a Pod's file", "for i in 1; do echo $i; done")
	run.Log = strings.Repeat(run.Log, 5000)
	if commands, _ := run.Commands(0); len(commands) != maxRepeated+2 {
		t.Errorf("got %d commands, want %d", len(commands), maxRepeated+2)
	}
}

func FuzzAnyLogCanBeEvaluated(f *testing.F) {
	f.Add("\0360\0370\037100\037job:1\037\037\037a\nerror\n\0361\0371 0\037100\037job:9\035:\037\037b\037\n\036cut")
	f.Fuzz(func(t *testing.T, log string) {
		run := Run{Log: log, Files: []File{{Path: "job", Text: "a | b\n"}}}
		if line := evaluate(run, 1).Failure.Line; line > 1 {
			t.Errorf("got line %d of a file with one line", line)
		}
	})
}
