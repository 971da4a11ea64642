package sweeprun

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/batch"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/console"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/salts"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/status"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/runtimes"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/terminal"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/hardware"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/userdir/memo"
	"github.com/etcd-firedrill/firedrill/harness/sweep"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// Sweep runs the series of drills that measures one backup policy. Call Choose before any other method.
type Sweep struct {
	Plan        policy.Plan
	Snapshot    *Snapshot // nil if the data is generated
	Hosts       runtimes.Options
	EtcdArgs    []string
	KeepBackups bool   // leave the drills' backups in the policy's store
	KeepData    bool   // as in drill.Options
	Version     string // firedrill's version
	Dir         string
	Stored      *policy.Result      // the sweep in Dir that is being resumed; nil for a new sweep
	PlanInputs  *reports.PlanInputs // nil: it does not measure the runbook of a plan
	// Inputs reads the plain checksums of the inputs that are not in Plan, by their keys. All drills must have the same.
	Inputs  func() (map[string]string, error)
	Opened  func() error        // is called once Dir has the sweep, before the first drill
	Salts   salts.Known         // compare the checksums of Stored
	AddSalt func(string) string // prepares a plain checksum to be stored

	Console *console.Console
	// Job builds a drill as `firedrill run` would, from a scenario and a plan with a single configuration.
	Job      func(harness.Scenario, policy.Plan) (batch.Job, error)
	Cache    *memo.Cache // for planning; may be nil
	Validate func(harness.Scenario, drill.Options) error
	Drill    func(context.Context, harness.Runtime, harness.Scenario, drill.Options) (reports.Report, error)
	Rerun    func(policy.Plan) string // returns the command that runs a plan on the same hosts

	RealHosts     harness.Runtime // runtime of the runbook's drills (system containers)
	KubernetesBin string          // Kubernetes binaries for the runbook's drills

	Untried  []policy.Untried // set by Choose
	jobs     map[policy.Point]batch.Job
	datasets map[dataKind]datasetFile
}

// Run runs the remaining drills. On an error it also returns the partial result, or nil if no drill was started. resume is the
// command line that continues the sweep, and is shown in the error's hint.
func (s *Sweep) Run(ctx context.Context, rt harness.Runtime, resume string) (_ *policy.Result, err error) {
	hostsDir := "" // unknown for containers, whose storage Docker manages
	if rt.Name() == "process" {
		hostsDir = os.TempDir()
	}
	open := sweep.Begin
	if s.Stored != nil {
		open = sweep.Resume
	}
	inputs, err := s.Inputs()
	if err != nil {
		return nil, err
	}
	checksums, err := s.storedChecksums(inputs)
	if err != nil {
		return nil, err
	}
	book, err := open(s.Dir, policy.Result{
		Firedrill: s.Version, Started: time.Now().UTC(), Runtime: rt.Name(), Machine: hardware.This(hostsDir),
		Image: s.Hosts.Image, EtcdBin: string(s.Hosts.EtcdBin), EtcdArgs: s.storedArguments("--etcd-arg"),
		Policy: s.Plan.Policy, Sweep: s.StoredPlan().Sweep, Untried: s.Untried,
		EtcdRelease: s.Hosts.Etcd.Version, RunbookSHA256: checksums[status.RunbookKey], OwnData: s.Snapshot.ownData(), LossSize: s.planned().LossSize,
		PlanInputs: s.PlanInputs, Checksums: checksums,
	})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(s.datasetsDir()), book.Close()) }()
	if err := s.Opened(); err != nil {
		return nil, err
	}
	if err := s.checkDiskSpace(ctx, rt); err != nil {
		return nil, err
	}
	if err := s.measureDisk(ctx, book, rt, hostsDir); err != nil {
		return nil, hint.Add(err, "%s resumes the sweep", resume)
	}
	if err := s.makeDatasets(ctx); err != nil {
		return nil, hint.Add(err, "%s resumes the sweep", resume)
	}
	result, err := book.Run(ctx, func(ctx context.Context, p policy.Point, _ int, seed int64) (reports.Report, error) {
		if err := s.checkUnchanged(inputs); err != nil {
			return reports.Report{}, err
		}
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
	plan.Sweep.Runbook.Arg = s.storedArguments("--arg")
	plan.Sweep.Runbook.Set = s.storedArguments("--set")
	plan.Sweep.Runbook.ExpectSetting = s.storedArguments("--expect-setting")
	if s.Stored != nil {
		plan.Sweep.Runbook.Env = s.Stored.Sweep.Runbook.Env
		plan.Sweep.Runbook.Input = s.Stored.Sweep.Runbook.Input
	}
	return plan
}

// say prints a progress line that later output does not overwrite.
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

// sayPhase prints the phases and the backup of a long drill, also into a log.
func (s *Sweep) sayPhase(e harness.Event) {
	if e.Kind == harness.PhaseEvent || e.Kind == harness.BackupEvent {
		s.say(fmt.Sprintf("  %4.0f s  %s", e.At.Seconds(), e.Text))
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
