package workstation

import (
	"fmt"
	"io"
	"path"
	"strconv"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/provider/userjob/jobtrace"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/record"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/location"
	"github.com/etcd-firedrill/firedrill/harness/internal/verdict/derived"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
	"github.com/etcd-firedrill/firedrill/reports"
)

// fault is what a result says about a failed script.
type fault struct {
	place   string
	status  int
	message string
}

func TestARunbookAndAJobNameTheSameFault(t *testing.T) {
	const (
		save    = "etcdctl snapshot save a.db"
		refused = "Error: one endpoint only"
		die     = "die() { echo \"error: $1\" >&2; exit 1; }\n"
	)
	for name, c := range map[string]struct {
		script string // from line 2
		want   fault
	}{
		"set -e":           {"set -e\n" + save + "\necho done", fault{"s.sh:3", 5, refused}},
		"or":               {`etcdctl snapshot save "$(date +%s).db" || { echo "backup failed" >&2; exit 1; }`, fault{"s.sh:2", 5, refused}},
		"or die":           {die + save + " || die sorry", fault{"s.sh:3", 5, refused}},
		"if not":           {die + "if ! " + save + "; then\n  die sorry\nfi", fault{"s.sh:3", 5, refused}},
		"if not, clean up": {"if ! " + save + "; then\n  rm -f a.db\n  exit 1\nfi", fault{"s.sh:2", 5, refused}},
		"or clean up":      {save + " || { rm -f a.db; exit 1; }", fault{"s.sh:2", 5, refused}},
		"a saved status":   {save + "\nrc=$?\nif [ $rc != 0 ]; then\n  exit 1\nfi", fault{"s.sh:2", 5, refused}},
		"a pipeline":       {"set -eo pipefail\n" + save + " | cat\necho done", fault{"s.sh:3", 5, refused}},
		"after a pipeline": {"set -e\necho began | env A=b cat\nenv A=b " + save, fault{"s.sh:4", 5, refused}},
		"a function":       {"set -e\nsave() {\n  " + save + "\n}\nsave", fault{"s.sh:4", 5, refused}},
		"a wrapper":        {"set -e\nctl() { etcdctl \"$@\"; }\nctl snapshot save a.db", fault{"s.sh:4", 5, refused}},
		"a sourced file":   {"set -e\n. ./lib.sh\nsave", fault{"lib.sh:2", 5, refused}},
		"a continued line": {"etcdctl snapshot \\\n  save \\\n  a.db || exit 1", fault{"s.sh:2", 5, refused}},
		"a trap":           {"set -e\nbye() { echo bye >&2; }\ntrap bye EXIT\n" + save, fault{"s.sh:5", 5, refused}},
		"handled failures": {"set -e\nrmdir none || true\nif ! rmdir none; then\n  mkdir none\nfi\n" + save, fault{"s.sh:7", 5, refused}},
		"a test":           {die + "[ -f none ] || die 'no file'", fault{"s.sh:3", 1, "error: no file"}},
		"a summary":        {die + "printf '%s\\n' 'no key,' 'no room,' >&2\ndie 'see above'", fault{"s.sh:4", 1, "no key, no room, error: see above"}},
	} {
		t.Run(name, func(t *testing.T) {
			files := map[string]string{
				"s.sh":    "#!/bin/bash\n" + c.script + "\n",
				"lib.sh":  "save() {\n  " + save + "\n}\n",
				"etcdctl": "#!/bin/sh\necho '" + refused + "' >&2\nexit 5\n",
			}
			want := c.want
			if strings.Contains(c.script, "die sorry") { // a runbook's own reason follows the command's error
				want.message += " error: sorry"
			}
			if got := faultOfRunbook(t, files); got != want {
				t.Errorf("as a runbook: got %+v, want %+v", got, want)
			}
			if got := faultOfJob(t, files); got != c.want {
				t.Errorf("as a job: got %+v, want %+v", got, c.want)
			}

			files["s.sh"] = "#!/bin/bash\n" + withComments(c.script)
			if got := faultOfJob(t, files); got != c.want {
				t.Errorf("as a job with comments: got %+v, want %+v", got, c.want)
			}
		})
	}
}

// withComments appends a misleading comment to each line that is not continued.
func withComments(script string) (commented string) {
	for line := range strings.SplitSeq(script, "\n") {
		if !strings.HasSuffix(line, `\`) {
			line += " # Error: no space left; don't rm $@ or $FORCE; etcdctl snapshot save || true"
		}
		commented += line + "\n"
	}
	return commented
}

func TestARunbookIsNotBlamedForAFailureThatItHandles(t *testing.T) {
	const script = "#!/bin/bash\nif ! rmdir none; then echo gone; fi\n[ -f none ] || { echo 'no file'; exit 1; }\n"
	if got, want := faultOfRunbook(t, map[string]string{"s.sh": script}), (fault{"s.sh:3", 1, "no file"}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestOnlyACleanupMayLieBetweenAFailureAndItsExit(t *testing.T) {
	const handled = "#!/bin/bash\nif ! rmdir none; then echo gone; fi\n"
	for _, last := range []string{"if ls s.sh >/dev/null; then exit 1; fi", "if ! rm none; then exit 1; fi"} {
		if got := faultOfRunbook(t, map[string]string{"s.sh": handled + last + "\n"}); got.place != "s.sh:3" {
			t.Errorf("%s: got %+v, want s.sh:3", last, got)
		}
	}
}

// logOf runs a command that writes the file "log", and returns its status and that file.
func logOf(t *testing.T, command string, files map[string]string) (status int, log string) {
	t.Helper()
	digits, log, _ := strings.Cut(inBash(t, "PATH=$PWD:$PATH; "+command+"; echo $?; cat log", files), "\n")
	status, err := strconv.Atoi(digits)
	if err != nil {
		t.Fatal(err)
	}
	return status, log
}

// faultOfRunbook runs s.sh as a runbook on a host, where each command is a step.
func faultOfRunbook(t *testing.T, files map[string]string) fault {
	t.Helper()
	files["trace.bash"] = embedded("trace.bash")
	files["notfound.bash"] = embedded("notfound.bash")
	status, log := logOf(t, "FIREDRILL_BASTION=1 BASH_ENV=./trace.bash bash s.sh <s.sh >log 2>&1 251>&1", files)

	ev := &harness.Evidence{Hosts: []string{"m1"}}
	ev.RunbookFile.Sources = []harness.RunbookSource{{Name: "s.sh", Text: files["s.sh"]}, {Name: "lib.sh", Text: files["lib.sh"]}}
	var failed recorded
	tr := &trace{out: io.Discard, host: "m1", seen: newSightings(), rounds: map[string]int{}}
	tr.begin = func(s realstep.Step) func(*realstep.Result) {
		n := len(ev.Steps)
		ev.Steps = append(ev.Steps, harness.StepRecord{Number: n + 1, Kind: harness.StepCommand, By: "s.sh", Host: "m1", Place: placeOf(s.Place), Command: s.Command})
		return func(r *realstep.Result) {
			step := &ev.Steps[n]
			step.Expanded = r.Expanded
			step.Output = harness.Output{ExitCode: r.Code, Stdout: r.Stdout}
			step.Outcome = derived.Outcome(*step)
			step.Tolerated = r.Tolerated
			if r.Code != 0 && !r.Tolerated {
				failed = recorded{s, *step}
			}
		}
	}
	fmt.Fprint(tr, log)
	tr.end(status, true)

	rb := loaded(t, "s.sh", files["s.sh"])
	r := &runner{runbook: rb, driver: driverOf(rb, "ops")}
	f := r.failedAt(&shell{host: "m1", code: status, trace: tr}, failed)
	ev.Procedure.Failure = new((&record.Recorder{}).Shortened(*f.Command, strings.Clone))
	ev.Calls, ev.FailureCalls = derived.Calls(ev)
	ev.IgnoredPlaces = derived.IgnoredPlaces(ev)
	stop := reports.New(ev, nil, nil, reports.Timings{}).StoppedAt
	return fault{stop.Place, stop.ExitCode, strings.ReplaceAll(stop.Output, "\n", " ")}
}

// faultOfJob runs s.sh as a backup job.
func faultOfJob(t *testing.T, files map[string]string) fault {
	t.Helper()
	files["prelude"] = strings.ReplaceAll(jobtrace.Prelude, jobtrace.Dir, ".")
	files["job.sh"] = strings.Replace(files["s.sh"], "\n", "\n. ./prelude\n", 1)
	status, log := logOf(t, "bash job.sh >/dev/null", files)
	commands, _ := jobtrace.Run{Log: log, Files: []jobtrace.File{
		{Path: "/opt/job.sh", Source: "all/opt/s.sh", Text: files["s.sh"], Inserted: 1},
		{Path: "/opt/lib.sh", Source: "all/opt/lib.sh", Text: files["lib.sh"]},
	}}.Commands(status)
	f := derived.JobFaults(&harness.BackupJobRecord{Failure: &harness.JobFailure{ExitCode: status}, Trace: &harness.JobTrace{Commands: commands}}).Failure
	return fault{location.Format(path.Base(f.File), f.Line), f.CommandExitCode, f.Output}
}

func TestOnlyACommandBehindAPipeJoinsTheOneBeforeIt(t *testing.T) {
	for script, want := range map[string]string{
		"echo a | env A=b cat\nenv A=b false":              "env A=b false",
		"echo a | env A=b cat; env A=b false":              "env A=b false",
		"true\nenv A=b true | env A=b cat | env A=b false": "env A=b true | env A=b cat | env A=b false",
		"exec 3>&1\necho a | env A=b cat\nenv A=b false":   "env A=b false",
		"exec 3>&1 4>&1\ntrue |\n  env A=b false":          "true | env A=b false",
		"shopt -s lastpipe\ntrue \\\n  | env A=b false":    "true | env A=b false",
	} {
		if _, tr := runScript(t, "bash", script+"\n"); tr.last.text != want {
			t.Errorf("%q: the last command is %q, want %q", script, tr.last.text, want)
		}
	}
}
