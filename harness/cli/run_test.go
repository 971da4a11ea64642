package cli

import (
	"bytes"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
	"go.uber.org/goleak"
	"mvdan.cc/sh/v3/shell"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/console"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/runtimes"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/reports"
)

type nowhere struct{ harness.Runtime }

func (nowhere) Name() string { return "process" }

// testApp is the command wired to drills that end as their scenario's name says.
type testApp struct {
	app
	stdout, stderr bytes.Buffer
	mu             sync.Mutex
	options        []drill.Options
	running, most  int
	during         func(context.Context) // what happens in each drill
}

func newTestApp(t *testing.T) *testApp {
	t.Cleanup(func() { goleak.VerifyNone(t, goleak.IgnoreAnyFunction("runtime/pprof.profileWriter")) }) // of -cpuprofile
	s := &testApp{}
	s.app = app{
		manual:  manualFiles,
		console: console.Console{Out: &s.stdout, Err: &s.stderr}, validate: drill.Validate, run: s.drill,
		scenarios: func() []harness.Scenario {
			var all []harness.Scenario
			for _, name := range []string{"held", "violated", "inconclusive", "broke", "panicked"} {
				all = append(all, harness.Scenario{Name: name, Summary: "ends " + name, Labels: []string{"label-" + name}, Given: harness.ClusterSpec{Members: 1}, Under: harness.KubernetesTraffic})
			}
			return all
		},
		runtime: func(context.Context, runtimes.Options) (harness.Runtime, string, error) {
			return nowhere{}, "because", nil
		},
		rejudge: func(dir string) (reports.Report, error) {
			if dir == "damaged" {
				return reports.Report{}, errors.New("damaged/ledger.bin: record 4: checksum")
			}
			return reports.Report{Schema: 1, Scenario: dir, Verdict: harness.Violated}, nil
		},
		clean: func(context.Context, io.Writer) ([]string, error) { return nil, nil },
	}
	return s
}

func (s *testApp) drill(ctx context.Context, rt harness.Runtime, sc harness.Scenario, o drill.Options) (reports.Report, error) {
	s.mu.Lock()
	s.options = append(s.options, o)
	s.running++
	s.most = max(s.most, s.running)
	s.mu.Unlock()
	defer func() {
		s.mu.Lock()
		s.running--
		s.mu.Unlock()
	}()
	o.Progress(harness.Event{Kind: harness.DrillEvent, Text: "begun"})
	if s.during != nil {
		s.during(ctx)
	}
	if err := context.Cause(ctx); err != nil {
		return reports.Report{}, err
	}
	r := reports.Report{Schema: 1, Scenario: sc.Name, Runtime: rt.Name(), Seed: o.Seed, Verdict: harness.Held}
	switch sc.Name {
	case "violated":
		r.Verdict = harness.Violated
	case "inconclusive":
		r.Verdict = harness.Inconclusive
	case "broke":
		return reports.Report{}, errors.New("boot m1: no\nhint: look")
	case "panicked":
		panic("a nil map")
	}
	if o.Keep {
		o.Hold(ctx, r, []string{"chroot /x"})
	}
	return r, nil
}

func (s *testApp) execute(ctx context.Context, args ...string) int { return s.app.execute(ctx, args) }

func TestTheWorstDrillDecides(t *testing.T) {
	for line, want := range map[string]int{
		"held":                                 0,
		"violated":                             1,
		"inconclusive":                         2,
		"broke":                                3,
		"held inconclusive":                    2,
		"inconclusive violated":                1,
		"violated inconclusive held":           1,
		"violated broke held":                  3,
		"--label label-violated":               1,
		"--parallel 4 held violated":           1,
		"--parallel 2 broke held inconclusive": 3,
	} {
		s := newTestApp(t)
		if got := s.execute(t.Context(), append([]string{"run"}, strings.Fields(line)...)...); got != want {
			t.Errorf("run %s: exit %d, want %d\n%s", line, got, want, s.stderr.String())
		}
	}
}

func TestMisuseStartsNothing(t *testing.T) {
	for line, want := range map[string]string{
		"run":                                       "exactly one of: scenario names",
		"run held --all":                            "exactly one of: scenario names",
		"run hled":                                  "did you mean held?",
		"run unheard-of":                            "hint: firedrill list",
		"run held voilated":                         "did you mean violated?",
		"run --label label-hled":                    "did you mean label-held?",
		"run held --sede 4":                         "did you mean --seed or --set?",
		"run held --seed four":                      "hint: firedrill help run",
		"run held --repeat 0":                       "--repeat must be at least 1",
		"run held --parallel -1":                    "--parallel must be at least 1",
		"run held --within -3s":                     "must be positive",
		"run held --members 10":                     "from 1 to 9",
		"run held --runtime prozess":                "did you mean process?",
		"run held --runtime process --image x":      "an image requires containers",
		"run held --runtime container --etcd-bin x": "--etcd-bin cannot be combined with --runtime container",
		"run held --image x --etcd-bin y":           "--image cannot be combined with --etcd-bin",
		"run held --keep --repeat 2":                "--keep requires a single drill",
		"run held --preload-from /no/such/file":     "--preload-from",
		"run held --junit /no/such/dir/x":           "--junit",
		"run held --html /no/such/dir/x":            "--html",
		"run held --markdown /no/such/dir/x":        "--markdown",
		"run held --etcd-arg --data-dir=/x":         "data-dir",
		"rnu held":                                  "did you mean run?",
		"list extra":                                "accepts no arguments",
		"explain":                                   "requires one argument",
		"explain hled":                              "did you mean held?",
		"check":                                     "requires one argument",
		"check damaged":                             "record 4",
	} {
		s := newTestApp(t)
		if code := s.execute(t.Context(), strings.Fields(line)...); code != exitBroke {
			t.Errorf("%s: exit %d", line, code)
		}
		if !strings.Contains(s.stderr.String(), want) {
			t.Errorf("%s: got %q, want %q in it", line, s.stderr.String(), want)
		}
		if len(s.options) > 0 || s.stdout.Len() > 0 {
			t.Errorf("%s: %d drills were started, output %q", line, len(s.options), s.stdout.String())
		}
	}
}

func TestRepeatedDrillsTakeTheNextSeed(t *testing.T) {
	s := newTestApp(t)
	s.execute(t.Context(), "run", "held", "violated", "--repeat", "2", "--seed", "7")
	var seeds []int64
	for _, o := range s.options {
		seeds = append(seeds, o.Seed)
	}
	if diff := cmp.Diff([]int64{7, 7, 8, 8}, seeds); diff != "" {
		t.Error(diff)
	}
	if !strings.Contains(s.stdout.String(), "4 drills: 2 passed, 2 failed") {
		t.Errorf("no table in %s", s.stdout.String())
	}
}

func TestTheRerunCommandHasTheFlagsOfTheDrill(t *testing.T) {
	s := newTestApp(t)
	s.execute(t.Context(), "run", "held", "--seed", "7", "--writers", "3", "--etcd-arg", "--log-format=$1", "--etcd-arg=--snapshot-count=1", "--strict", "--out", t.TempDir(), "--json", "--within", "90s")
	want := []string{"--runtime", "process", "--seed", "7", "--etcd-arg", "'--log-format=$1'", "--etcd-arg", "'--snapshot-count=1'", "--strict=true", "--within", "1m30s", "--writers", "3"}
	if diff := cmp.Diff(want, s.options[0].Flags); diff != "" {
		t.Error(diff)
	}
}

func TestTheRerunCommandHasTheFlagsOfPods(t *testing.T) {
	s := newTestApp(t)
	s.execute(t.Context(), "run", "held", "--runtime", "kubernetes", "--seed", "7", "--requests", "memory=2Gi,cpu=1", "--node-selector", "disk=ssd", "--out", t.TempDir(), "--json")
	want := []string{"--node-selector", "'disk=ssd'", "--requests", "'cpu=1'", "--requests", "'memory=2Gi'"}
	if diff := cmp.Diff(want, s.options[0].Flags[4:]); diff != "" {
		t.Error(diff)
	}
}

func TestParallelLimitsTheRunningDrills(t *testing.T) {
	s := newTestApp(t)
	arrived := make(chan struct{}, 8)
	var together sync.WaitGroup
	together.Add(3)
	s.during = func(context.Context) {
		arrived <- struct{}{}
		if len(arrived) <= 3 {
			together.Done()
			together.Wait() // only if three are under way at once
		}
	}
	s.execute(t.Context(), "run", "held", "--repeat", "6", "--parallel", "3", "--seed", "1")
	if got := s.most; got != 3 {
		t.Errorf("%d drills at a time, want 3", got)
	}
	for line := range strings.Lines(s.stdout.String()) {
		if strings.Contains(line, "begun") && !strings.HasPrefix(line, "held ") {
			t.Errorf("a progress line without its drill: %q", line)
		}
	}
}

func TestInterruptedDrillsAreNotFollowedByOthers(t *testing.T) {
	s := newTestApp(t)
	ctx, cancel := context.WithCancelCause(t.Context())
	s.during = func(context.Context) { cancel(console.ErrInterrupted) }
	if code := s.execute(ctx, "run", "held", "--repeat", "5"); code != exitBroke {
		t.Errorf("exit %d", code)
	}
	if len(s.options) != 1 {
		t.Errorf("%d drills were begun", len(s.options))
	}
	if !strings.Contains(s.stderr.String(), "4 of 5 drills were not run") {
		t.Errorf("stderr: %s", s.stderr.String())
	}
}

func TestPanicExitsWith3AndPrintsItsStack(t *testing.T) {
	s := newTestApp(t)
	if code := s.execute(t.Context(), "run", "panicked", "held"); code != exitBroke {
		t.Errorf("exit %d", code)
	}
	for _, want := range []string{"a nil map", "run_test.go", "hint: this is a bug in firedrill: please report it"} {
		if !strings.Contains(s.stderr.String(), want) {
			t.Errorf("no %q in %s", want, s.stderr.String())
		}
	}
	if len(s.options) != 2 {
		t.Error("the next drill was not run")
	}
}

func TestAPanicOutsideADrillIsNoVerdict(t *testing.T) {
	s := newTestApp(t)
	s.rejudge = func(string) (reports.Report, error) { panic("a nil map") }
	if code := s.execute(t.Context(), "check", "dir"); code != exitBroke || !strings.Contains(s.stderr.String(), "a nil map") {
		t.Errorf("exit %d, %s", code, s.stderr.String())
	}
}

func TestJSONIsAloneOnStandardOutput(t *testing.T) {
	s := newTestApp(t)
	s.execute(t.Context(), "run", "held", "violated", "broke", "--json")
	var got []string
	for line := range strings.Lines(s.stdout.String()) {
		r, err := reports.Decode(strings.NewReader(line))
		if err != nil {
			t.Fatalf("%q: %v", line, err)
		}
		got = append(got, r.Scenario)
	}
	if !slices.Equal(got, []string{"held", "violated"}) {
		t.Errorf("reports of %v", got)
	}
	if !strings.Contains(s.stderr.String(), "begun") {
		t.Error("no progress on standard error")
	}
}

// One page holds all drills, those of a harness that broke too.
func TestOutputFilesHoldAllDrills(t *testing.T) {
	s := newTestApp(t)
	dir := t.TempDir()
	page, summary := filepath.Join(dir, "page.html"), filepath.Join(dir, "summary.md")
	if code := s.execute(t.Context(), "run", "held", "violated", "broke", "--html", page, "--markdown", summary); code != exitBroke {
		t.Errorf("exit %d", code)
	}
	for path, wants := range map[string][]string{
		page:    {"1 passed, 1 failed, 1 broke", `<a href="#drill-1">held</a>`, `<article id="drill-3"`},
		summary: {"## 3 fire drills: 1 passed, 1 failed, 1 broke", "### FAILED: violated", "### BROKE: broke"},
	} {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		for _, want := range wants {
			if !strings.Contains(string(text), want) {
				t.Errorf("%s: there is no %q in it", filepath.Base(path), want)
			}
		}
	}
}

// A reader that goes away must not end a drill before it is torn down.
func TestBrokenOutputIsReportedAtTheEnd(t *testing.T) {
	s := newTestApp(t)
	s.console.Out = broken{}
	junit := filepath.Join(t.TempDir(), "junit.xml")
	if code := s.execute(t.Context(), "run", "held", "violated", "--junit", junit); code != exitBroke {
		t.Errorf("exit %d", code)
	}
	if len(s.options) != 2 || !strings.Contains(s.stderr.String(), "write the output: no reader") {
		t.Errorf("%d drills, stderr %q", len(s.options), s.stderr.String())
	}
	if text, err := os.ReadFile(junit); err != nil || !strings.Contains(string(text), "violated") {
		t.Errorf("what was asked for beside the output: %q, %v", text, err)
	}
}

type broken struct{}

func (broken) Write([]byte) (int, error) { return 0, errors.New("no reader") }

func TestKeepWaitsForTheUser(t *testing.T) {
	s := newTestApp(t)
	said := make(chan string, 16)
	s.console.Out = lines(said)
	ctx, interrupt := context.WithCancelCause(t.Context())
	ended := make(chan int, 1)
	go func() { ended <- s.execute(ctx, "run", "held", "--keep") }()
	var shown strings.Builder
	for !strings.Contains(shown.String(), "press Ctrl-C to stop the cluster") {
		select {
		case text := <-said:
			shown.WriteString(text)
		case code := <-ended:
			t.Fatalf("exit %d before the user was done:\n%s", code, shown.String())
		}
	}
	if len(ended) > 0 {
		t.Error("it ended by itself")
	}
	interrupt(console.ErrInterrupted)
	if code := <-ended; code != exitHeld {
		t.Errorf("exit %d, want the verdict's", code)
	}
	text := shown.String()
	if strings.Count(text, "PASSED") != 1 || !strings.Contains(text, "chroot /x") || len(said) > 0 {
		t.Errorf("the summary should be shown once, with the way in, and nothing after it:\n%s", text)
	}
}

// lines passes on what is written.
type lines chan string

func (l lines) Write(p []byte) (int, error) {
	l <- string(p)
	return len(p), nil
}

func TestCleanListsRemovedDrills(t *testing.T) {
	s := newTestApp(t)
	s.clean = func(context.Context, io.Writer) ([]string, error) {
		return []string{"drill d-1: 3 hosts"}, errors.New("drill d-2: busy")
	}
	if code := s.execute(t.Context(), "clean"); code != exitBroke || s.stdout.String() != "drill d-1: 3 hosts\n" || !strings.Contains(s.stderr.String(), "busy") {
		t.Errorf("exit %d, %q, %q", code, s.stdout.String(), s.stderr.String())
	}
	s = newTestApp(t)
	if code := s.execute(t.Context(), "clean"); code != exitHeld || s.stdout.String() != "nothing to clean\n" {
		t.Errorf("exit %d, %q", code, s.stdout.String())
	}
}

func TestARunbooksFlagsReachTheDrillAndTheRerunCommandUnchanged(t *testing.T) {
	s := newTestApp(t)
	s.validate = func(harness.Scenario, drill.Options) error { return nil }
	code := s.execute(t.Context(), "run", "held", "--seed", "1", "--cluster", "our cluster", "--runbook", "page.md", "--on", "each",
		"--arg=-ia,b", "--arg", `"it's"`, "--input", "", "--input", "yes, sure", "--set", "PEERS=a=1,b=2", "--set", `n\=1=n=2`,
		"--section", "Step 2", "--section", "Check, twice", "--bare-blocks", "--env", "A=it's 1,2", "--env", "B=")
	if code != 0 {
		t.Fatalf("exit code %d: %s", code, &s.stderr)
	}
	want := drill.RunbookOptions{
		Args: []string{"-ia,b", `"it's"`}, Input: []string{"", "yes, sure"}, Set: map[string]string{"PEERS": "a=1,b=2", "n=1": "n=2"}, On: "each",
		Section: "Step 2", MoreSections: []string{"Check, twice"}, BareBlocks: true, Env: []string{"A=it's 1,2", "B="},
	}
	if diff := cmp.Diff(want, s.options[0].Runbook); diff != "" {
		t.Error(diff)
	}
	rerun, err := shell.Fields(strings.Join(s.options[0].Flags, " "), nil)
	if err != nil {
		t.Fatal(err)
	}
	if code := s.execute(t.Context(), slices.Concat([]string{"run", "held"}, rerun, []string{"--runtime", "container"})...); code != 0 {
		t.Fatalf("%q: exit code %d: %s", rerun, code, &s.stderr)
	}
	if again := s.options[1]; again.Cluster != "our cluster" || !cmp.Equal(want, again.Runbook) {
		t.Errorf("%q gives the cluster %q and %+v", rerun, again.Cluster, again.Runbook)
	}
}

func TestAHeldDrillOfABatchTakesFiveLines(t *testing.T) {
	s := newTestApp(t)
	s.run = func(ctx context.Context, rt harness.Runtime, sc harness.Scenario, o drill.Options) (reports.Report, error) {
		r, err := s.drill(ctx, rt, sc, o)
		o.Progress(harness.Event{Kind: harness.WarningEvent, Host: "m1", Text: "a stand-in runs"})
		r.Directory = "runs/1"
		r.VersionMismatch = &reports.VersionMismatch{Drill: "3.7.3", Nodes: "3.5.21"}
		r.Findings = []harness.Finding{{Check: "backups-spread", Kind: harness.Hazard, Verdict: harness.Violated, Detail: strings.Repeat("all on m1\n", 30)}}
		return r, err
	}
	s.execute(t.Context(), "run", "held", "violated", "broke")
	held, rest, _ := strings.Cut(s.stdout.String(), "drill 2 of 3")
	if strings.Count(held, "\n") != 5 || !strings.Contains(held, "\nPASSED  held on process") || strings.Count(rest, "begun") != 2 {
		t.Errorf("want five lines for the first drill, and the events of the others, got:\n%s", &s.stdout)
	}
	expectTexts(t, held, "your nodes run 3.5.21", "hazards: backups-spread", "evidence runs/1")
	if got := strings.Count(s.stderr.String(), "warning: m1: a stand-in runs\n"); got != 1 {
		t.Errorf("got the warning %d times, want it once for the batch:\n%s", got, &s.stderr)
	}

	s = newTestApp(t)
	if s.execute(t.Context(), "run", "held", "--repeat", "2", "--verbose"); strings.Count(s.stdout.String(), "begun") != 2 {
		t.Errorf("want the events of both drills with --verbose, got:\n%s", &s.stdout)
	}
}
