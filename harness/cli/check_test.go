package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/batch"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/runtimes"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/rehearse"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// storingApp returns an app whose drills leave a run directory, from which they can be judged again.
func storingApp(t *testing.T) *testApp {
	s := newTestApp(t)
	stored := map[string]reports.Report{}
	s.run = func(ctx context.Context, rt harness.Runtime, sc harness.Scenario, o drill.Options) (reports.Report, error) {
		r, err := s.drill(ctx, rt, sc, o)
		r.Directory = filepath.Join(o.Out, fmt.Sprint("20000101-000000-", len(stored)))
		stored[r.Directory] = r
		return r, errors.Join(err, os.Mkdir(r.Directory, 0o700))
	}
	s.rejudge = func(dir string) (reports.Report, error) { return stored[dir], nil }
	return s
}

func (s *testApp) expectCheck(t *testing.T, dir string, want int, text string) {
	t.Helper()
	checker := newTestApp(t)
	checker.rejudge = s.rejudge
	if got := checker.execute(t.Context(), "check", dir); got != want {
		t.Errorf("got exit code %d, want %d:\n%s%s", got, want, &checker.stdout, &checker.stderr)
	}
	expectTexts(t, checker.stdout.String()+checker.stderr.String(), text)
}

func TestCheckCoversTheWholeLastCommand(t *testing.T) {
	s := storingApp(t)
	out := t.TempDir()
	s.execute(t.Context(), "run", "violated", "held", "--out", out)
	s.expectCheck(t, out, exitViolated, "2 drills: 1 passed, 1 failed")
	s.execute(t.Context(), "run", "broke", "held", "--out", out)
	s.expectCheck(t, out, exitBroke, "2 drills: 1 passed, 1 broke")

	// A command that is killed leaves the same files as one that still runs.
	s.during = func(context.Context) { s.expectCheck(t, out, exitBroke, "1 drill: 1 missing") }
	s.execute(t.Context(), "run", "held", "--out", out)
	s.expectCheck(t, out, exitHeld, "PASSED held on process")

	if err := os.Mkdir(filepath.Join(out, "29990101-000000-search-1"), 0o700); err != nil {
		t.Fatal(err)
	}
	s.expectCheck(t, out, exitBroke, "does not list its drills")
}

func TestAHeldDrillPrintsAtMost40Lines(t *testing.T) {
	long := strings.Repeat("many words ", 30)
	noisy := func(_ context.Context, _ harness.Runtime, sc harness.Scenario, o drill.Options) (reports.Report, error) {
		r := reports.Report{Scenario: sc.Name, Verdict: harness.Held, Directory: "runs/1"}
		for range 20 {
			for kind := range strings.FieldsSeq("drill phase host backup fault step runbook service trial kube warning app") {
				o.Progress(harness.Event{Kind: harness.EventKind(kind), Text: long + "\n" + long})
			}
			r.Findings = append(r.Findings, harness.Finding{Check: "revisions-unique", Kind: harness.Hazard, Verdict: harness.Violated, Detail: long})
			r.Runbook.Notes = append(r.Runbook.Notes, harness.RunbookNote{Place: "r.sh:1", Text: long})
		}
		return r, nil
	}
	for _, verbose := range []bool{false, true} {
		s := newTestApp(t)
		s.run = noisy
		s.execute(t.Context(), "run", "held", fmt.Sprint("--verbose=", verbose))
		log := s.stderr.String() + s.stdout.String()
		if lines := strings.Count(log, "\n"); (lines > 40) != verbose {
			t.Errorf("verbose %v: got %d lines, want more than 40 only with --verbose:\n%s", verbose, lines, log)
		}
		if !verbose {
			expectTexts(t, log, "PASSED held", "hazards: revisions-unique", "20 notes about the runbook", "more warnings follow")
		}
	}
}

func TestCheckShowsAPolicyAndASearch(t *testing.T) {
	p := newPolicyApp(t)
	p.write(t, "small.yaml", small)
	code := p.policy(t, "small.yaml", "--sizes", "1MiB", "--rto", "1ms", "--quiet")
	if code != exitViolated {
		t.Fatalf("got exit code %d, want %d:\n%s", code, exitViolated, &p.stderr)
	}
	p.expectCheck(t, defaultRunsDir, exitViolated, "FAILED")

	p.policy(t, "small.yaml", "--sizes", "1MiB", "--rto", "1ms", "--out", "elsewhere")
	p.expectCheck(t, "elsewhere", exitViolated, "FAILED")

	chaosApp(t, "").execute(t.Context(), "chaos", "--for", "1ns")
	p.expectCheck(t, defaultRunsDir, exitHeld, "1 schedule passed")
}

// checkedFiles runs check with all output flags, and returns the content of each file by its flag.
func checkedFiles(t *testing.T, rejudge func(string) (reports.Report, error), dir string, want int) map[string]string {
	t.Helper()
	pages := t.TempDir()
	flags := []string{"report", "junit", "html", "markdown"}
	args := []string{"check", dir}
	for _, flag := range flags {
		args = append(args, "--"+flag, filepath.Join(pages, flag))
	}
	for range 2 { // the second command replaces the files of the first
		s := newTestApp(t)
		s.rejudge = rejudge
		if got := s.execute(t.Context(), args...); got != want || strings.Contains(s.stderr.String(), "did not write it") {
			t.Fatalf("got exit code %d, want %d:\n%s%s", got, want, &s.stdout, &s.stderr)
		}
	}
	files := map[string]string{}
	for _, flag := range flags {
		files[flag] = fileText(t, filepath.Join(pages, flag))
	}
	return files
}

func TestCheckWritesThePagesOfStoredResults(t *testing.T) {
	dir := releasedResults(t)
	for name, title := range map[string]string{"drills/power-cut": "etcd-power-cut", "results/sweep": "every-minute"} {
		files := checkedFiles(t, drill.Rejudge, filepath.Join(dir, name), exitHeld)
		for _, text := range files {
			expectTexts(t, text, title)
		}
		expectTexts(t, files["html"], "<!DOCTYPE html>")
	}
}

func TestCheckWritesThePageOfACommandOrOfOneOfItsDrills(t *testing.T) {
	s := storingApp(t)
	out := t.TempDir()
	s.execute(t.Context(), "run", "violated", "held", "--out", out)

	expectTexts(t, checkedFiles(t, s.rejudge, out, exitViolated)["html"], "2 fire drills: 1 passed, 1 failed")
	one := checkedFiles(t, s.rejudge, filepath.Join(out, "20000101-000000-1"), exitHeld)
	expectTexts(t, one["markdown"], "## PASSED: held")
	expectTexts(t, one["junit"], `tests="1" failures="0" errors="0"`)

	s.during = func(context.Context) {
		expectTexts(t, checkedFiles(t, s.rejudge, out, exitBroke)["markdown"], "## MISSING: held")
	}
	s.execute(t.Context(), "run", "held", "--out", out)
}

func TestCheckLeavesTheFilesThatVariablesName(t *testing.T) {
	s := storingApp(t)
	out := t.TempDir()
	junit := filepath.Join(t.TempDir(), "junit.xml")
	t.Setenv("FIREDRILL_JUNIT", junit)
	s.execute(t.Context(), "run", "violated", "held", "--out", out)

	s.expectCheck(t, filepath.Join(out, "20000101-000000-1"), exitHeld, "PASSED held")
	expectTexts(t, fileText(t, junit), `tests="2" failures="1"`)
}

func TestCheckReplacesNoOtherFile(t *testing.T) {
	dir := filepath.Join(releasedResults(t), "drills", "power-cut")
	notes := filepath.Join(t.TempDir(), "notes.html")
	writeInput(t, notes, "<p>our notes</p>")
	for file, want := range map[string]string{notes: "firedrill did not write it", filepath.Join(dir, "report.json"): "is part of a stored result"} {
		before := fileText(t, file)
		_, said, code := command(t.Context(), "check", dir, "--report", file)
		if code != exitBroke || fileText(t, file) != before {
			t.Errorf("%s: got exit code %d, want 3 and an unchanged file", file, code)
		}
		expectTexts(t, said, want)
	}
}

func TestCheckIgnoresTheComparisonOfAGameDay(t *testing.T) {
	s := storingApp(t)
	out := t.TempDir()
	runner := batch.Runner{Console: &s.console, Drill: s.run, Runtime: nowhere{}, Parallel: 1, Journal: s.journal(out)}
	runner.Run(t.Context(), batch.Job{Scenario: s.scenarios()[0], Options: drill.Options{Out: out}})
	runner.Journal.ExpectUnlistedRun()
	if err := os.Mkdir(filepath.Join(out, "29990101-000000-comparison"), 0o700); err != nil {
		t.Fatal(err)
	}
	s.expectCheck(t, out, exitHeld, "PASSED held")
}

func TestARaisedRTOClosesNoPolicy(t *testing.T) {
	p := newPolicyApp(t)
	p.write(t, "small.yaml", small)
	p.report = func(_ int, r *reports.Report) error {
		r.Drill = "slow"
		slow := time.Hour.Milliseconds()
		r.Phases = reports.Phases{FirstAck: slow, Recovered: slow, Redundancy: slow, Outage: slow}
		return nil
	}
	p.policy(t, "small.yaml", "--sizes", "1MiB", "--out", "missed")
	p.report = nil

	for rto, want := range map[string]bool{"5m": false, "2h": true} {
		p.policy(t, "small.yaml", "--sizes", "1MiB", "--rto", rto, "--out", rto)
		s := newTestApp(t)
		s.execute(t.Context(), "report", "record", "missed", rto)
		if got := strings.Contains(s.stdout.String(), "<td>open</td>"); got != want {
			t.Errorf("RTO %s: got open %v, want %v:\n%s", rto, got, want, &s.stderr)
		}
	}
}

func TestABrokenDrillKeepsItsTitle(t *testing.T) {
	lost := func(host string) harness.Victims {
		return harness.Victims{Hosts: []string{host}, Subject: host, Predicate: "is lost"}
	}
	byDefault := batch.Job{Scenario: harness.Scenario{
		Name: "broke", NeedsRecovery: true, Given: harness.ClusterSpec{Members: 3},
		Victims: lost("m3"), Choices: []harness.Victims{lost("m1"), lost("m2"), lost("m3")},
	}}
	named := byDefault
	named.Options = drill.Options{Victims: []string{"m2"}, Interrupt: harness.Interruption{Step: 2}}

	s := newTestApp(t)
	runner := batch.Runner{Console: &s.console, Drill: s.run, Runtime: nowhere{}, Parallel: 1}
	table := render.Style{}.Table(runner.Run(t.Context(), byDefault, named))
	for _, output := range []string{table, s.stdout.String() + s.stderr.String()} {
		expectTexts(t, output, "broke (m3 is lost)", "broke (m2 is lost), interrupted at step 2")
	}
}

func TestCheckShowsNoOlderResultIfTheRuntimeFails(t *testing.T) {
	for name, args := range map[string][]string{"run": {"run", "held"}, "chaos": {"chaos", "--for", "1ns"}} {
		s := storingApp(t)
		out := t.TempDir()
		s.execute(t.Context(), "run", "held", "--out", out)
		s.runtime = func(context.Context, runtimes.Options) (harness.Runtime, string, error) {
			return nil, "", errors.New("no engine answers")
		}
		s.execute(t.Context(), append(args, "--out", out)...)
		s.expectCheck(t, out, exitBroke, "`firedrill "+name+"`, has no result")
	}
}

func TestARehearsalWithoutAPlanStoresNothing(t *testing.T) {
	p := newPlanApp(t)
	writeInput(t, "other.db", "not one of the plan's backups")
	p.call("rehearse other.db", exitHeld)
	if err := os.Mkdir(defaultRunsDir, 0o700); err != nil {
		t.Fatal(err)
	}

	p.call("rehearse other.db", exitHeld)
	if entries, err := os.ReadDir(defaultRunsDir); err != nil || len(entries) > 0 {
		t.Errorf("got the files %v and the error %v, want neither", entries, err)
	}
}

func TestAPlansRehearsalsReachTheRecord(t *testing.T) {
	p := newPlanApp(t)
	verdict := harness.Violated
	p.rehearse = func(_ context.Context, _ harness.Runtime, o rehearse.Options) (reports.Rehearsal, error) {
		return reports.Rehearsal{
			Schema: 1, Kind: reports.RehearsalKind, ID: verdict.String(), Started: time.Now(), Verdict: verdict, Limits: o.Limits(),
			Source: reports.RehearsedSource{Location: "night.db"},
		}, nil
	}
	p.call("rehearse --json", exitViolated, "night.db")
	p.expectCheck(t, defaultRunsDir, exitViolated, "night.db")
	pages := checkedFiles(t, nil, defaultRunsDir, exitViolated)
	expectTexts(t, pages["junit"], `name="firedrill rehearse"`)
	for _, flag := range []string{"report", "html", "markdown"} {
		expectTexts(t, pages[flag], "night.db")
	}
	p.call("report record firedrill-runs", exitHeld, "1 restore test", "<td>open</td>")

	verdict = harness.Held
	p.call("rehearse --report firedrill-runs/rehearsal.json", exitHeld)
	p.call("report record firedrill-runs", exitHeld, "2 restore tests")
	p.same("a failure is open", strings.Contains(p.stdout.String(), "<td>open</td>"), "false")

	files, _ := filepath.Glob("firedrill-runs/*/*.json")
	p.same("stored reports", len(files), "2")
	expectTexts(t, fileText(t, "firedrill-runs/.gitignore"), "*")

	p.rehearse = func(context.Context, harness.Runtime, rehearse.Options) (reports.Rehearsal, error) {
		return reports.Rehearsal{}, errors.New("no space left")
	}
	p.call("rehearse", exitBroke)
	p.expectCheck(t, defaultRunsDir, exitBroke, "`firedrill rehearse`, has no result")
}
