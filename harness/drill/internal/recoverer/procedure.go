package recoverer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/backups"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/record"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/livecluster"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
	"github.com/etcd-firedrill/firedrill/harness/internal/verdict/derived"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// Procedure is a recovery by documented steps. The other kinds of recovery build on it: running a runbook, or waiting for a
// team, is a single step.
type Procedure struct {
	Site     *site.Site
	Recorder *record.Recorder
	Steps    []harness.Step
	Within   time.Duration // the deadline of all steps together
	Silent   bool          // omit the steps from the timeline, which shows the team's commands instead
	// Interruption is filled in while the steps run. Its Step is 0 without an interruption.
	Interruption harness.InterruptionRecord
	// Failure is filled in by a step that knows more about its failure than its output tells.
	Failure Failure
}

// Recover runs the steps within their deadline.
func (p *Procedure) Recover(ctx context.Context) error {
	if len(p.Steps) > 0 {
		p.Recorder.Say(harness.DrillEvent, "", "the procedure begins: %s", words.Count(len(p.Steps), "step"))
	}
	within, cancel := context.WithTimeout(ctx, p.Within)
	defer cancel()
	return p.Run(ctx, within)
}

// outcome is the result of one step. The zero value means success.
type outcome struct {
	refused, failed string
	failure         *harness.StepFailure // the structured form of failed
	lastOutput      string               // the output that failed quotes
	timedOut        bool                 // failed, because the deadline passed
	cut             bool                 // the step was deliberately interrupted
}

// Run runs the steps until one fails, and records the result. ctx is the drill's context, and within carries the procedure's
// deadline.
func (p *Procedure) Run(ctx, within context.Context) error {
	record := harness.ProcedureRecord{Completed: true, Within: p.Within}
	for i, step := range p.Steps {
		if i > 0 && interrupts(p.Steps[i-1]) { // the second run has as much time as the first
			p.AwaitRebooted(ctx)
			var cancel context.CancelFunc
			within, cancel = context.WithTimeout(ctx, p.Within)
			defer cancel()
		}
		if step.Skipped {
			record.Skipped = append(record.Skipped, step.Name)
		}
		ended, err := p.step(within, i+1, step)
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if err != nil { // record the outcome: a drill aborted by an overloaded machine still gets a verdict
			record.Completed = false
			p.Recorder.SetOutcome(record, p.Interruption)
			return fmt.Errorf("step %d (%s): %w", i+1, step.Name, err)
		}
		if ended != (outcome{}) {
			record.Completed = false
			record.Refused = ended.refused
			record.Failed = ended.failed
			record.TimedOut = ended.timedOut
			record.Failure = ended.failure
			record.LastOutput = ended.lastOutput
			break
		}
	}
	p.Recorder.SetOutcome(record, p.Interruption)
	p.Recorder.Mark(harness.ProcedureEnded)
	switch {
	case record.Refused != "":
		p.Recorder.Say(harness.DrillEvent, "", "the procedure refused to continue: %s", record.Refused)
	case record.Failed != "":
		p.Recorder.Say(harness.DrillEvent, "", "the procedure did not complete: %s", record.Failed)
	case len(p.Steps) > 0:
		p.Recorder.Say(harness.DrillEvent, "", "the procedure is complete")
	}
	return nil
}

// step runs one step on all its hosts.
func (p *Procedure) step(ctx context.Context, number int, step harness.Step) (outcome, error) {
	if step.Skipped {
		text := fmt.Sprintf("step %d is skipped: %s", number, step.Name)
		p.Recorder.Say(harness.StepEvent, "", "%s", text)
		return outcome{}, p.Recorder.Transcript.Say(p.Recorder.Now(), "firedrill", text)
	}
	hosts := []harness.Host{nil} // nil is the operator's machine
	if !step.On.IsZero() {
		selected, err := p.Site.Hosts.Select(ctx, step.On)
		if err == nil && len(selected) == 0 {
			err = fmt.Errorf("select %s: no such host", step.On)
		}
		if err != nil {
			return p.recordNotStarted(number, step, "", err)
		}
		hosts = selected
	}
	if !p.Silent {
		where := "the operator's machine"
		if hosts[0] != nil {
			where = strings.Join(livecluster.Names(hosts), ", ")
		}
		p.Recorder.Say(harness.StepEvent, "", "step %d on %s: %s", number, where, step.Name)
	}
	if step.Replaces {
		p.Recorder.Mark(harness.HistoryReplaced)
		p.Site.NextGeneration()
	}
	if interrupts(step) {
		p.Interruption.At = p.Recorder.Now()
	}
	if step.Cut > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeoutCause(ctx, step.Cut, errCut)
		defer cancel()
	}
	ended := make([]outcome, len(hosts))
	errs := make([]error, len(hosts))
	run := func(i int, h harness.Host) { ended[i], errs[i] = p.stepOn(ctx, number, step, h) }
	if step.AtOnce {
		crew.Each(hosts, run)
	} else {
		for i, h := range hosts {
			run(i, h)
			if errs[i] != nil || ended[i] != (outcome{}) {
				break
			}
		}
	}
	if err := errors.Join(errs...); err != nil {
		return outcome{}, err
	}
	for _, o := range ended {
		if o != (outcome{}) && !o.cut {
			return o, nil
		}
	}
	if slices.Contains(ended, outcome{cut: true}) {
		return outcome{}, nil
	}
	if step.Cut > 0 {
		p.Interruption.Late = true
	}
	switch step.Completes {
	case harness.Fetch:
		p.Recorder.Mark(harness.Fetched)
	case harness.Restore:
		p.Recorder.Mark(harness.Restored)
	}
	return outcome{}, nil
}

// stepOn runs a step on one host, or on the operator's machine if on is nil. It records the step, and saves the values that
// later steps need from its output.
func (p *Procedure) stepOn(ctx context.Context, number int, step harness.Step, on harness.Host) (outcome, error) {
	record := harness.StepRecord{Number: number, Name: step.Name, Kind: kindOf(step), At: p.Recorder.Now()}
	if on != nil {
		record.Host = on.Name()
	}
	command, err := p.Site.Hosts.Render(step.Do.String(), record.Host)
	if err != nil {
		return p.recordNotStarted(number, step, record.Host, err)
	}
	record.Command = command
	runErr := p.attempt(ctx, step, on, &record)
	record.Took = p.Recorder.Now() - record.At
	record.DataVanished = p.Site.Disks.Vanished(ctx, record.Host)
	cut := runErr != nil && errors.Is(context.Cause(ctx), errCut) && !errors.Is(runErr, harness.ErrAgentLost)
	if cut {
		runErr = errCut
		record.Output.ExitCode = 0
	}
	if runErr != nil {
		record.Error = runErr.Error()
	} else if record.Output.ExitCode == 0 {
		record.Completes = step.Completes
	}
	record.Outcome = derived.Outcome(record)
	if err := p.Recorder.AddStep(record); err != nil {
		return outcome{}, err
	}
	_, runbook := step.Do.(harness.Executable)
	which := cmp.Or(p.Failure.Where, describeStep(record))
	failed := func(why string) outcome { return outcome{failed: which + why, failure: p.failureOf(record, runbook)} }
	failedWithOutput := func(why string) outcome {
		o := failed(why + "; " + p.cause(record))
		o.lastOutput = p.lastOutput(record)
		return o
	}
	failedBy := func(err error) outcome {
		o := failed(": " + err.Error())
		o.failure.Output = words.FirstLine(err.Error())
		return o
	}
	switch {
	case cut:
		return outcome{cut: true}, nil
	case errors.Is(runErr, harness.ErrAgentLost), errors.Is(runErr, backups.ErrSilent):
		return outcome{}, runErr
	case runErr != nil && ctx.Err() != nil:
		o := failedWithOutput(fmt.Sprintf(" did not finish within the time limit of %v, after %s", p.Within, words.Count(record.Attempts, "attempt")))
		o.timedOut = true
		return o, nil
	case errors.Is(runErr, harness.ErrHostOff), errors.Is(runErr, harness.ErrHostGone), errors.Is(runErr, site.ErrMistake):
		return failedBy(runErr), nil
	case runErr != nil:
		return outcome{}, runErr
	case step.Refuses(record.Output.ExitCode):
		return outcome{refused: p.refusalOf(record)}, nil
	case record.Output.ExitCode != 0:
		return failedWithOutput(fmt.Sprintf(" exited with status %d", record.Output.ExitCode)), nil
	}
	if err := p.Site.Hosts.Learn(step.Learns, record.Output.Stdout); err != nil {
		return failedBy(err), nil
	}
	return outcome{}, nil
}

func kindOf(step harness.Step) harness.StepKind {
	switch step.Do.(type) {
	case harness.Executable, harness.ByTeam:
		return harness.StepRunbook
	}
	return harness.StepDocumented
}

func describeStep(s harness.StepRecord) string {
	text := s.Title()
	if s.Host != "" {
		text += " on " + s.Host
	}
	return text
}

// recordNotStarted records a step that could not even be begun. That is the procedure's failure.
func (p *Procedure) recordNotStarted(number int, step harness.Step, host string, why error) (outcome, error) {
	if errors.Is(why, harness.ErrAgentLost) {
		return outcome{}, why
	}
	record := harness.StepRecord{
		Number: number, Name: step.Name, Kind: kindOf(step), Host: host, At: p.Recorder.Now(), Command: step.Do.String(),
		Outcome: harness.StepUnfinished, Error: why.Error(),
	}
	failure := p.failureOf(record, false)
	failure.Output = words.FirstLine(why.Error())
	return outcome{failed: describeStep(record) + ": " + why.Error(), failure: failure}, p.Recorder.AddStep(record)
}

// attemptPause returns the delay before a retry, given the last attempt's duration and the step's total so far. Slower attempts
// get longer delays, because each run of etcdctl takes CPU time from the members that the step is waiting for.
func attemptPause(took, waited time.Duration) time.Duration {
	if waited > 10*time.Second {
		return time.Second
	}
	return min(max(3*took, 50*time.Millisecond), 250*time.Millisecond)
}

// attempt tries a step once. A step that waits for something is tried until it succeeds, or the
// procedure's deadline passes.
func (p *Procedure) attempt(ctx context.Context, step harness.Step, on harness.Host, record *harness.StepRecord) error {
	for {
		begun := p.Recorder.Now()
		out, err := step.Do.Do(ctx, p.Site, on, record.Command)
		record.Attempts++
		if err == nil || record.Attempts == 1 {
			record.Output = out
		}
		if err != nil || out.ExitCode == 0 || !step.Await {
			return err
		}
		if err := wait.For(ctx, attemptPause(p.Recorder.Now()-begun, p.Recorder.Now()-record.At)); err != nil {
			return err
		}
	}
}
