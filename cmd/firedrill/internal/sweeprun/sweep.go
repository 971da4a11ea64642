package sweeprun

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/batch"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/console"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/runtimes"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/terminal"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/hardware"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/harness/sweep"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// Sweep is the drills of one policy. Call Choose first.
type Sweep struct {
	Plan        policy.Plan
	Snapshot    *Snapshot // nil: the data are generated
	Hosts       runtimes.Options
	EtcdArgs    []string
	KeepBackups bool   // in the policy's store
	Version     string // of firedrill
	Dir         string
	Stored      *policy.Result // the sweep that Dir has already; nil: it is new

	Console *console.Console
	// Job returns the drill that `firedrill run` makes of a scenario and the options in a plan with one point.
	Job      func(harness.Scenario, policy.Plan) (batch.Job, error)
	Validate func(harness.Scenario, drill.Options) error
	Drill    func(context.Context, harness.Runtime, harness.Scenario, drill.Options) (reports.Report, error)
	Rerun    func(policy.Plan) string // returns the command that runs a plan on the same hosts

	RealHosts     harness.Runtime // for the runbook
	KubernetesBin string          // likewise

	Untried  []policy.Untried // set by Choose
	jobs     map[policy.Point]batch.Job
	datasets map[dataKind]datasetFile
}

// Run runs the missing drills. It returns the result so far with an error too, or nil if no drill was begun. The hint of
// such an error names resume, the command that continues the sweep.
func (s *Sweep) Run(ctx context.Context, rt harness.Runtime, resume string) (_ *policy.Result, err error) {
	hostsDir := "" // the engine decides where containers are
	if rt.Name() == "process" {
		hostsDir = os.TempDir()
	}
	open := sweep.Begin
	if s.Stored != nil {
		open = sweep.Resume
	}
	checksum, err := s.runbookChecksum()
	if err != nil {
		return nil, err
	}
	book, err := open(s.Dir, policy.Result{
		Firedrill: s.versions(), Started: time.Now().UTC().Truncate(time.Second), Runtime: rt.Name(), Machine: hardware.This(hostsDir),
		Image: s.Hosts.Image, EtcdBin: string(s.Hosts.EtcdBin), EtcdArgs: s.EtcdArgs, Policy: s.Plan.Policy, Sweep: s.StoredPlan().Sweep, Untried: s.Untried,
		EtcdRelease: s.Hosts.Etcd.Version, RunbookSHA256: checksum, OwnData: s.Snapshot.ownData(),
	})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(s.datasetsDir()), book.Close()) }()
	if err := s.checkDiskSpace(hostsDir); err != nil {
		return nil, err
	}
	if err := s.measureDisk(ctx, book, rt, hostsDir); err != nil {
		return nil, hint.Add(err, "%s resumes the sweep", resume)
	}
	if err := s.makeDatasets(ctx); err != nil {
		return nil, hint.Add(err, "%s resumes the sweep", resume)
	}
	result, err := book.Run(ctx, func(ctx context.Context, p policy.Point, _ int, seed int64) (reports.Report, error) {
		return s.runDrill(ctx, rt, p, seed)
	}, s.say)
	s.replaceLine("")
	return &result, hint.Add(err, "the results so far are saved: %s resumes the sweep", resume)
}

// StoredPlan returns the plan as sweep.json has it. A resumed sweep keeps its stored variables and input, which CheckResumed
// compares.
func (s *Sweep) StoredPlan() policy.Plan {
	plan := s.Plan
	plan.Sweep.Runbook = WithoutValues(plan.Sweep.Runbook)
	if s.Stored != nil {
		plan.Sweep.Runbook.Env = s.Stored.Sweep.Runbook.Env
		plan.Sweep.Runbook.Input = s.Stored.Sweep.Runbook.Input
	}
	return plan
}

// versions returns the versions of firedrill that have worked on the sweep, including this one. It warns if this one is new.
func (s *Sweep) versions() string {
	if s.Stored == nil {
		return s.Version
	}
	stored := s.Stored.Firedrill
	if slices.Contains(strings.Split(stored, ", "), s.Version) {
		return stored
	}
	s.Console.Say("warning: this sweep was started by firedrill %s and resumed by %s; "+
		"the result includes runs from both versions", harness.Printable(stored), s.Version)
	return stored + ", " + s.Version
}

// runbookChecksum returns the SHA-256 of the runbook's file, or "" without a runbook.
func (s *Sweep) runbookChecksum() (string, error) {
	if s.Plan.Sweep.Runbook.File == "" {
		return "", nil
	}
	text, err := os.ReadFile(s.Plan.Sweep.Runbook.File)
	if err != nil {
		return "", fmt.Errorf("read the runbook: %w", err)
	}
	return fmt.Sprintf("%x", sha256.Sum256(text)), nil
}

// say prints a line of progress that stays.
func (s *Sweep) say(line string) { s.replaceLine(harness.Printable(line) + "\n") }

// replaceLine prints progress. On a terminal it replaces the line of showStage.
func (s *Sweep) replaceLine(text string) {
	if terminal.Is(s.Console.ProgressOut()) {
		text = "\x1b[K" + text
	}
	if !s.Console.Quiet {
		s.Console.Progress(text)
	}
}

// stages are the first events of each stage of a drill, in order, and stageNames their names.
var (
	stages     = []harness.EventKind{harness.DrillEvent, harness.BackupEvent, harness.FaultEvent, harness.StepEvent, harness.TrialEvent}
	stageNames = []string{"starting", "taking backups", "fault injected", "recovering", "checking"}
)

// showStage returns a function that shows the stage of one drill in the last line of a terminal.
func (s *Sweep) showStage() func(harness.Event) {
	at := -1
	return func(e harness.Event) {
		if stage := slices.Index(stages, e.Kind); stage > at && terminal.Is(s.Console.ProgressOut()) {
			at = stage
			// The cursor goes back, so that the next line replaces this one.
			s.replaceLine(fmt.Sprintf("  %s, %.0f s into the drill\r", stageNames[at], e.At.Seconds()))
		}
	}
}
