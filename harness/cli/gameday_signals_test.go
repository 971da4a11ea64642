package cli

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/console"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/gamedayrun"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/runtimes"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/internal/gameday"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/scenarios"
)

// signalTest is a game day whose drills are played, and in which signals are heard.
type signalTest struct {
	t         *testing.T
	signals   *console.Interrupts
	exercise  *fakeExercise
	kept      string // the directory of the team's drill
	runs      int
	hear      map[string][]os.Signal // when, and what
	out, errs strings.Builder
}

// at has the signals heard that come at a moment.
func (s *signalTest) at(moment string) {
	for _, one := range s.hear[moment] {
		s.signals.Handle(one)
	}
}

func (s *signalTest) run(ctx context.Context, _ harness.Runtime, sc harness.Scenario, o drill.Options) (reports.Report, error) {
	if s.runs++; s.runs == 2 {
		s.at("while it is compared")
		return reports.Report{Scenario: sc.Name, Seed: o.Seed, Verdict: harness.Held}, context.Cause(ctx)
	}
	s.at("before it is open")
	if err := context.Cause(ctx); err != nil {
		return reports.Report{}, err
	}
	if err := o.GameDay.Open(ctx, s.exercise, "/tmp/x.sock"); err != nil {
		s.t.Fatal(err)
	}
	s.at("while it is on")
	s.exercise.phase = gameday.Judging
	s.at("while it is judged")
	o.Progress(harness.Event{Kind: harness.DrillEvent, Text: "collecting evidence"})
	report := reports.Report{Scenario: sc.Name, Seed: o.Seed, Verdict: harness.Violated, GameDay: &reports.GameDay{}, Strikes: []reports.Strike{{Fault: "ruin data"}}, Directory: s.kept}
	return report, context.Cause(ctx)
}

func (s *signalTest) hold(out, errs io.Writer) int {
	signals, stop := console.CatchInterrupts(s.t.Context(), errs)
	defer stop()
	s.signals, s.exercise, s.kept = signals, &fakeExercise{phase: gameday.Waiting}, s.t.TempDir()
	a := &app{
		console: console.Console{Out: out, Err: errs}, scenarios: scenarios.All, validate: drill.Validate, run: s.run, signals: signals,
		runtime: func(context.Context, runtimes.Options) (harness.Runtime, string, error) { return nowhere{}, "", nil },
		pages:   func(context.Context, string, gameday.Exercise) (gamedayrun.Pages, error) { return &fakePages{}, nil },
	}
	return a.execute(signals.Context, []string{"gameday", "kubeadm-force-new-cluster", "--runtime", "process", "--out", s.t.TempDir()})
}

// A closed terminal does not end a game day. The first interrupt ends it with a report, the second
// tears it down.
func TestSignalsOfAGameDay(t *testing.T) {
	hangUp, interrupt := syscall.SIGHUP, syscall.SIGINT
	for name, c := range map[string]struct {
		hear    map[string][]os.Signal
		code    int
		runs    int
		stopped string
		report  bool
		says    string // beside the output
	}{
		"none":                        {nil, exitViolated, 2, "", true, ""},
		"closed before it is open":    {map[string][]os.Signal{"before it is open": {hangUp}}, exitViolated, 2, "", true, ""},
		"closed while it is on":       {map[string][]os.Signal{"while it is on": {hangUp, hangUp}}, exitViolated, 2, "", true, ""},
		"closed and interrupted":      {map[string][]os.Signal{"while it is on": {hangUp, interrupt}}, exitViolated, 1, "interrupted", true, "stopping the game day and running the checks"},
		"interrupted":                 {map[string][]os.Signal{"while it is on": {interrupt}}, exitViolated, 1, "interrupted", true, "hint: a second interrupt tears the cluster down immediately, without a report"},
		"terminated":                  {map[string][]os.Signal{"while it is on": {syscall.SIGTERM}}, exitViolated, 1, "interrupted", true, "stopping the game day and running the checks"},
		"interrupted twice":           {map[string][]os.Signal{"while it is on": {interrupt, interrupt}}, exitBroke, 1, "interrupted", false, "tearing down"},
		"interrupted once more later": {map[string][]os.Signal{"while it is on": {interrupt}, "while it is judged": {interrupt}}, exitBroke, 1, "interrupted", false, "tearing down"},
		"interrupted before":          {map[string][]os.Signal{"before it is open": {interrupt}}, exitBroke, 1, "", false, "tearing down"},
		"interrupted in the checks":   {map[string][]os.Signal{"while it is judged": {interrupt}}, exitViolated, 1, "", true, "finishing the checks and skipping the comparison"},
		"interrupted after them":      {map[string][]os.Signal{"while it is compared": {interrupt}}, exitViolated, 2, "", true, "tearing down"},
	} {
		t.Run(name, func(t *testing.T) {
			s := &signalTest{t: t, hear: c.hear}
			code := s.hold(&s.out, &s.errs)
			if code != c.code || s.runs != c.runs || s.exercise.stopped != c.stopped || !strings.Contains(s.errs.String(), c.says) {
				t.Errorf("exit code %d after %d drills, stopped because %q\n%s\n%s", code, s.runs, s.exercise.stopped, s.out.String(), s.errs.String())
			}
			if _, err := os.Stat(filepath.Join(s.kept, "after-action.html")); (err == nil) != c.report {
				t.Errorf("the after-action report: %v", err)
			}
			if told := strings.Contains(s.out.String(), "no comparison, because the game day was interrupted"); told != (c.report && c.runs == 1) {
				t.Errorf("why it is not compared is told: %v", told)
			}
		})
	}
}

// A game day does not wait for a terminal that is stopped or gone, and writes its reports. Lost
// output is an error, unless the terminal was closed.
func TestAGameDayWaitsForNoTerminal(t *testing.T) {
	stopped, goesOn := io.Pipe() // nobody reads
	defer stopped.Close()
	for name, c := range map[string]struct {
		out  io.Writer
		hear map[string][]os.Signal
		code int
		says string
	}{
		"it is stopped": {goesOn, nil, exitBroke, "firedrill: write the output: the terminal is stopped\n"},
		"it is gone":    {broken{}, nil, exitBroke, "firedrill: write the output: no reader\n"},
		"it was closed": {broken{}, map[string][]os.Signal{"while it is on": {syscall.SIGHUP}}, exitViolated, ""},
	} {
		t.Run(name, func(t *testing.T) {
			s := &signalTest{t: t, hear: c.hear}
			if code := s.hold(c.out, &s.errs); code != c.code || s.errs.String() != c.says || s.runs != 2 {
				t.Errorf("exit code %d after %d drills\n%s", code, s.runs, s.errs.String())
			}
			for _, file := range []string{"after-action.html", "after-action.md", "comparison.json"} {
				if _, err := os.Stat(filepath.Join(s.kept, file)); err != nil {
					t.Error(err)
				}
			}
		})
	}
}
