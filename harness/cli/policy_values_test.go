package cli

import (
	"archive/zip"
	"context"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/console"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/runtimes"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/sweeprun"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

const (
	runbookSweep = "--interval 1h --time-scale 3600 --sizes 1MiB --repeat 3 --cluster systemd --runbook restore.sh "
	everyFile    = " --markdown out/s.md --html out/s.html --junit out/s.xml --csv out/s.csv --prometheus out/s.prom"
)

// givenValues are those of --env and --input in these tests, and in the released sweep.
var givenValues = []string{"marmalade", "TICKET=4711", "periwinkle", "springfield"}

// newRunbookPolicyApp returns a policyApp with the files restore.sh and out.
func newRunbookPolicyApp(t *testing.T) *policyApp {
	th := newPolicyApp(t)
	th.saltFile = filepath.Join(t.TempDir(), "firedrill", "salt")
	th.runtime = func(context.Context, runtimes.Options) (harness.Runtime, string, error) {
		return noContainers{}, "because", nil
	}
	t.Setenv("DOCKER_HOST", "unix://"+filepath.Join(t.TempDir(), "none")) // a dry run would keep its connection to an engine
	th.write(t, "restore.sh", "#!/bin/sh\nssh m1 sudo restore\n")
	if err := os.Mkdir("out", 0o700); err != nil {
		t.Fatal(err)
	}
	return th
}

// expect runs policy, and fails unless it exits with this code and prints these texts. It also fails for a value in the
// output, or in a file below out.
func (th *policyApp) expect(t *testing.T, line string, code int, texts ...string) {
	t.Helper()
	got := th.policy(t, strings.Fields(line)...)
	printed := th.stdout.String() + th.stderr.String()
	if got != code {
		t.Fatalf("%s: got exit %d, want %d:\n%s", line, got, code, printed)
	}
	for _, text := range texts {
		if !strings.Contains(printed, text) {
			t.Errorf("%s: got\n%s\nwant %q in it", line, printed, text)
		}
	}

	expectNoValue(t, "the output of "+line, printed)
	err := filepath.WalkDir("out", func(path string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			expectNoValue(t, path, fileText(t, path))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

func expectNoValue(t *testing.T, name, text string) {
	t.Helper()
	for _, value := range givenValues {
		if strings.Contains(text, value) {
			t.Errorf("%s has %q, want no value of --env or --input", name, value)
		}
	}
}

// expectRunbookGot fails unless the last drill got these variables and the input of these tests, and was told to mask them.
func (th *policyApp) expectRunbookGot(t *testing.T, env string) {
	t.Helper()
	const input = "periwinkle"
	o := th.options[len(th.options)-1]
	if got := o.Runbook; !slices.Equal(got.Env, strings.Fields(env)) || !slices.Equal(got.Input, strings.Fields(input)) || !got.MaskValues {
		t.Errorf("got the options %+v, want the variables %q and the input %q, masked", got, env, input)
	}
	expectNoValue(t, "the command to run the drill again", o.Rerun)
}

// interrupt begins a sweep, and stops it in its first drill.
func (th *policyApp) interrupt(t *testing.T, line string) {
	ctx, cancel := context.WithCancelCause(t.Context())
	th.during = func(context.Context) { cancel(console.ErrInterrupted) }
	th.execute(ctx, strings.Fields("policy "+line)...)
	th.during = nil
	expectNoValue(t, "the output of the interrupted sweep", th.stdout.String()+th.stderr.String())
}

func TestSweepNeitherStoresNorPrintsValues(t *testing.T) {
	th := newRunbookPolicyApp(t)
	t.Setenv("REGION", "springfield")
	const sweep = runbookSweep + "--env CUSTOMER=marmalade --env TICKET=4711 --env REGION --env FORCE= --input periwinkle"

	th.expect(t, sweep+" --dry-run", exitHeld, "CUSTOMER=*** TICKET=*** REGION FORCE=")
	th.expect(t, sweep+" --dry-run --json --arg=--password=marmalade --etcd-arg=--discovery-password=marmalade", exitHeld, `"input":["***"]`)
	th.expect(t, sweep+" --out out/s --json"+everyFile, exitHeld, `"CUSTOMER=***"`)
	th.expectRunbookGot(t, "CUSTOMER=marmalade TICKET=4711 REGION FORCE=")
	if got, want := th.options[0].Rerun, "--input '***' --env 'CUSTOMER=***' --env 'TICKET=***' --env REGION --env 'FORCE='"; !strings.Contains(got, want) {
		t.Errorf("got the command %q, want %q in it", got, want)
	}

	th.expect(t, "--resume out/s", exitHeld, "3 of 3 drills") // a finished sweep needs no values
	th.expect(t, runbookSweep+"--input ***", exitBroke, "missing: --input (1 line)")
	th.expect(t, runbookSweep+"--env TICKET=***", exitBroke, "missing: --env TICKET")
	th.expect(t, runbookSweep+"--env NEVER_SET", exitBroke, "no value is set for NEVER_SET")
}

func TestResumedSweepGetsItsValuesAgain(t *testing.T) {
	th := newRunbookPolicyApp(t)
	t.Setenv("REGION", "springfield")
	th.interrupt(t, runbookSweep+"--env CUSTOMER=marmalade --env TICKET=4711 --env REGION --input periwinkle --out out/s")
	if got, want := th.stderr.String(), "--resume out/s --env 'CUSTOMER=***' --env 'TICKET=***' --input '***' resumes"; !strings.Contains(got, want) {
		t.Errorf("got\n%s\nwant %q in it", got, want)
	}

	t.Setenv("CUSTOMER", "marmalade") // it must not replace a value that was given
	th.expect(t, "--resume out/s", exitBroke, "missing: --env CUSTOMER, --env TICKET, --input (1 line)")
	th.expect(t, "--resume out/s --input periwinkle --env CUSTOMER --env TICKET=***", exitBroke, "missing: --env TICKET\n")
	th.expect(t, "--resume out/s --input periwinkle --input 2 --env springfield+/==", exitBroke, "the original sweep did not have", "--input has 2 lines, but originally had 1")

	th.expect(t, "--resume out/s --input periwinkle --env CUSTOMER --env TICKET=4711", exitHeld)
	th.expectRunbookGot(t, "CUSTOMER TICKET=4711 REGION")
}

func TestSweepStoresNoSecretAmongItsArguments(t *testing.T) {
	th := newRunbookPolicyApp(t)
	th.write(t, "restore.sh", "#!/bin/sh\nssh m1 sudo restore --password \"$2\"\n")
	const arguments = " --arg m1 --arg marmalade --etcd-arg=--discovery-password=periwinkle"
	th.expect(t, runbookSweep+"--dry-run --json"+arguments, exitHeld, `"arg":["m1","***"]`)
	th.interrupt(t, runbookSweep+"--out out/s"+arguments)

	th.expect(t, "--resume out/s", exitBroke, "those in --arg and --etcd-arg are missing", "--arg m1 --arg '***'")
	th.expect(t, "--resume out/s"+arguments+everyFile, exitHeld)
	if got, want := th.options[len(th.options)-1].Runbook.Args, []string{"m1", "marmalade"}; !slices.Equal(got, want) {
		t.Errorf("got the arguments %q, want %q", got, want)
	}
	th.expect(t, "--resume out/s", exitHeld, "3 of 3 drills")
}

func TestResumedSweepGetsItsValuesFromThePolicyFile(t *testing.T) {
	th := newRunbookPolicyApp(t)
	t.Setenv("REGION", "springfield")
	th.write(t, "p.yaml", "sweep: {runbook: {env: [CUSTOMER=marmalade, REGION], input: [periwinkle]}}")
	th.interrupt(t, "p.yaml "+runbookSweep+"--out out/s")

	th.expect(t, "p.yaml "+runbookSweep+"--resume out/s", exitHeld)
	th.expectRunbookGot(t, "CUSTOMER=marmalade REGION")
}

// The release 39e6cf1 ran one of three drills, with --env CUSTOMER=marmalade --env TICKET=4711 --input periwinkle.
func TestReleasedSweepIsNotResumedAndIsPrintedWithoutItsValues(t *testing.T) {
	archive, err := zip.OpenReader("testdata/released/39e6cf1-sweep-with-values.zip")
	if err != nil {
		t.Fatal(err)
	}
	defer archive.Close()
	th := newRunbookPolicyApp(t)
	if err := os.Remove("restore.sh"); err != nil {
		t.Fatal(err)
	}
	if err := os.CopyFS(".", archive); err != nil {
		t.Fatal(err)
	}

	before := fileText(t, "sweep/sweep.json")
	th.expect(t, "--resume sweep", exitBroke, "cannot be resumed", "39e6cf142938 began it")
	th.code = 0
	if code := th.execute(t.Context(), "check", "sweep"); code != exitInconclusive || fileText(t, "sweep/sweep.json") != before {
		t.Errorf("got exit %d from check, want 2 and an unchanged sweep: %s", code, &th.stderr)
	}

	// The same sweep, had it been planned with one run.
	released := stored(t, "sweep")
	released.Sweep.Runs = 1
	var text strings.Builder
	if err := released.Encode(&text); err != nil {
		t.Fatal(err)
	}
	th.write(t, "sweep/sweep.json", text.String())

	th.expect(t, "--resume sweep --dry-run", exitHeld, "CUSTOMER=*** TICKET=***")
	th.expect(t, "--resume sweep --env CUSTOMER=springfield --input yes", exitBroke, "--env CUSTOMER has a different value", "--input has different lines")
	th.expect(t, "--resume sweep"+everyFile, exitInconclusive, "too few runs")
	if got, want := fileText(t, "out/s.html"), "restore for ***, approved by ***"; !strings.Contains(got, want) {
		t.Errorf("got a page without %q, want the steps of the released drill", want)
	}

	th.expect(t, "--resume sweep --json", exitInconclusive, `"TICKET=***"`)
	if got, want := stored(t, "sweep").Sweep.Runbook.Env, released.Sweep.Runbook.Env; !slices.Equal(got, want) {
		t.Errorf("got the stored variables %q, want them unchanged: %q", got, want)
	}
}

func TestStoredValuesAreMaskedOnlyInTheTextsOfAReport(t *testing.T) {
	runbook := policy.Runbook{Env: []string{"DAY=2026-12-31", "MODE=restore", "FROM=data-lost", "IF=violated"}, Input: []string{"yes"}}
	report := reports.Report{
		Scenario: "data-lost", Verdict: harness.Violated, Started: time.Date(2026, 12, 31, 0, 0, 0, 0, time.UTC),
		Steps: []reports.Step{{Name: "restore 2026-12-31.db"}}, Rerun: "--input yes --env 'MODE=restore' --runtime container",
	}

	got := sweeprun.PrintedReport(report, runbook)
	if got.Scenario != report.Scenario || got.Verdict != report.Verdict || !got.Started.Equal(report.Started) {
		t.Errorf("got %q, %v and %v, want the scenario, the verdict and the time unchanged", got.Scenario, got.Verdict, got.Started)
	}
	if got, want := got.Steps[0].Name, "restore ***.db"; got != want {
		t.Errorf("got the step %q, want %q", got, want)
	}
	if got, want := got.Rerun, "--input '***' --env 'MODE=***' --runtime container"; got != want {
		t.Errorf("got the command %q, want %q", got, want)
	}
}
