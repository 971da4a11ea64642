package batch

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/console"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/terminal"
	"github.com/etcd-firedrill/firedrill/harness/container"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// Runner runs drills, and prints their progress and results.
type Runner struct {
	Console  *console.Console
	Drill    func(context.Context, harness.Runtime, harness.Scenario, drill.Options) (reports.Report, error)
	Runtime  harness.Runtime
	Parallel int    // drills at a time
	Clean    string // the command that removes a cluster that was kept
	// MoreFollow: the command runs more drills after these, so even a single one is shown as part of a batch.
	MoreFollow bool
	Journal    *Journal // nil: the drills are not listed for `firedrill check`
	// Prepare is called just before each job starts. It may be nil.
	Prepare func(Job) error
	// Assumptions collects the assumptions that the caller prints at the end. If it is nil, each drill prints all of its own.
	Assumptions *Assumptions
}

// Run runs the jobs, and returns their outcomes in order. A job that ran twice (--twice) has two outcomes. Once ctx is done,
// Run starts no more jobs, and returns when the running jobs are torn down.
func (r Runner) Run(ctx context.Context, jobs ...Job) []render.Outcome {
	if len(jobs) > 1 {
		defer r.ReuseContainers(ctx)()
	}
	outcomes := make([][]render.Outcome, len(jobs))
	jobs = withVictims(jobs)
	first := r.Journal.plan(jobs)
	total := Count(jobs)
	slots := make(chan struct{}, r.Parallel)
	var running crew.Crew
	warnings := make([][]string, len(jobs))
	previous := func() {} // waits for the end of the previous job
	for i, j := range jobs {
		slots <- struct{}{}
		if ctx.Err() != nil {
			break
		}
		shown := r.display(j)
		inTurn := r.Parallel == 1 && total > 1
		if !r.Console.Quiet && (shown.short || inTurn) {
			shown.number = Count(jobs[:i]) + 1
			shown.total = total
		}
		freeSlot := sync.OnceFunc(func() { <-slots })
		ended := make(chan struct{})
		awaitPrevious := previous
		j.Options.AwaitTurn = sync.OnceFunc(func() {
			awaitPrevious()
			shown.announce(j.title(harness.FirstTime), j.Options.Seed)
		})
		mayOverlap := r.Parallel == 1 && shown.short // progress that is not buffered would be mixed
		if !mayOverlap || i == 0 {
			j.Options.AwaitTurn()
		}
		if mayOverlap {
			j.Options.PassTurn = freeSlot
			previous = func() { <-ended }
		}
		running.Go(func() {
			defer freeSlot()
			defer close(ended)
			outcomes[i] = r.run(ctx, j, shown)
			r.Journal.finish(first+i, outcomes[i])
			r.Journal.addToHistory(outcomes[i])
			warnings[i] = shown.close()
		})
	}
	running.Wait()
	for _, text := range slices.Compact(slices.Sorted(slices.Values(slices.Concat(warnings...)))) {
		r.Console.Say("warning: %s", harness.Printable(text))
	}
	return slices.Concat(outcomes...)
}

// ReuseContainers lets drills take the containers of earlier ones, until stop is called.
func (r Runner) ReuseContainers(ctx context.Context) (stop func()) {
	engine, ok := r.Runtime.(*container.Runtime)
	if !ok {
		return func() {}
	}
	stopReuse := engine.ReuseContainers()
	return func() {
		if err := stopReuse(ctx); err != nil {
			r.Console.Complain(err)
		}
	}
}

// Report runs one drill. It prints the progress, but not the result.
func (r Runner) Report(ctx context.Context, j Job) (reports.Report, error) {
	return r.drill(ctx, j, r.display(j))
}

func (r Runner) drill(ctx context.Context, j Job, d *display) (reports.Report, error) {
	end, err := r.Journal.attempt(j)
	if err != nil {
		return reports.Report{}, err
	}
	if r.Prepare != nil {
		if err := r.Prepare(j); err != nil {
			return reports.Report{}, err
		}
	}
	j.Options.Progress = r.progress(j, d)
	j.Options.Warn = r.Console.WarnOnce
	j.Options.Flags = j.Rerun(r.Runtime.Name())
	report, err := r.Drill(ctx, r.Runtime, j.Scenario, j.Options)
	if err == nil {
		end()
	}
	return report, err
}

func (r Runner) run(ctx context.Context, j Job, d *display) (outcomes []render.Outcome) {
	outcome := render.Outcome{Scenario: j.Scenario.Name, Runtime: r.Runtime.Name(), Seed: j.Options.Seed}
	shown := false
	j.Options.Hold = func(ctx context.Context, report reports.Report, enter []string) {
		d.result(report)
		shown = true
		r.hold(ctx, enter)
	}
	begun := time.Now()
	awaitTurn := j.Options.AwaitTurn
	j.Options.AwaitTurn = func() { // that time belongs to the previous drill
		waiting := time.Now()
		awaitTurn()
		begun = begun.Add(time.Since(waiting))
	}
	occurrence := harness.FirstTime
	j.Options.FirstHeld = func(report reports.Report) {
		d.result(report)
		first := outcome
		first.Report = report
		first.Took = time.Since(begun)
		outcomes = append(outcomes, first)
		begun = time.Now()
		occurrence = harness.SecondTime
		d.announce(j.title(harness.SecondTime), j.Options.Seed)
	}
	outcome.Err = crew.Surely(func() (err error) {
		outcome.Report, err = r.drill(ctx, j, d)
		return err
	})
	outcome.Took = time.Since(begun)
	j.Options.AwaitTurn() // the drill may have ended before its fault
	if outcome.Err == nil && !shown {
		outcome.Err = crew.Caught(func() { d.result(outcome.Report) })
	}
	if outcome.Err != nil {
		d.release()
		if !d.short {
			d.showOmittedWarnings()
		}
		r.Console.Complain(outcome.Err)
		outcome.Report = j.identified(outcome.Report)
	}
	if j.Options.Twice { // after an internal error, no report records the occurrence
		outcome.Report.Occurrence = occurrence
	}
	return append(outcomes, outcome)
}

// Rerun returns the flags of the command that runs this drill again.
func (j Job) Rerun(runtime string) []string {
	flags := []string{"--runtime", runtime}
	if j.Scenario.Schedule == nil { // a chaos schedule file contains its own seed
		flags = append(flags, "--seed", strconv.FormatInt(j.Options.Seed, 10))
	}
	flags = append(flags, j.Options.Flags...)
	if victims := j.Options.Victims; len(victims) > 0 {
		flags = append(flags, "--victim", words.Quote(strings.Join(victims, ",")))
	}
	if kind := j.Options.Replacement; kind != "" {
		flags = append(flags, "--replacement", string(kind))
	}
	if j.Options.Twice {
		flags = append(flags, "--twice")
	}
	if at := j.Options.Interrupt; at.Step > 0 {
		flags = append(flags, "--interrupt", at.String())
	}
	if c := j.Options.Complication; c != "" {
		flags = append(flags, "--complication", string(c))
	}
	if c := j.Options.Complication; slices.Contains(j.Options.RequireRecovery, c) {
		flags = append(flags, "--require-recovery", string(c))
	}
	return flags
}

// progress returns the function that prints the events of a job.
func (r Runner) progress(j Job, d *display) func(harness.Event) {
	prefix := ""
	if r.Parallel > 1 {
		prefix = fmt.Sprintf("%s %d | ", j.title(harness.FirstTime), j.Options.Seed)
	}
	show := terminal.Progress(terminal.DrillStyle(r.Console.ProgressOut(), r.Console.Verbose), prefix, j.Clock, d.progress)
	watched := terminal.Is(r.Console.ProgressOut()) || j.Options.GameDay != nil
	if !r.Console.Verbose && !watched {
		d.onlyPhases = true
		show = terminal.OnlyPhases(show)
	}
	return func(e harness.Event) {
		if !r.Console.Quiet && (j.Shows == nil || j.Shows(e)) {
			d.note(e)
			show(e)
		}
	}
}

// hold prints how to log in to the hosts after --keep. With the process runtime it then waits for Ctrl-C, because the hosts
// stop when firedrill exits.
func (r Runner) hold(ctx context.Context, enter []string) {
	text := "\nthe cluster is still running; to open a shell on a host:\n  " + strings.Join(enter, "\n  ") + "\n"
	if r.Runtime.Name() != "process" {
		r.Console.Progress(text + r.Clean + " removes the cluster\n")
		return
	}
	r.Console.Progress(text + "press Ctrl-C to stop the cluster; firedrill clean then removes the disks\n")
	<-ctx.Done()
}

// Reports returns the reports of the drills that finished without an internal error.
func Reports(outcomes []render.Outcome) (all []reports.Report) {
	for _, o := range outcomes {
		if o.Err == nil {
			all = append(all, o.Report)
		}
	}
	return all
}
