package manual

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"syscall"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/backups"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/record"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer/command"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/internal/verdict/derived"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/bastion"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/clip"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/operation"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// HostAPI carries out the calls that arrive at the bastion. It records each as a step of the drill, with the name of
// the person who typed it.
type HostAPI struct {
	recovery *Recovery
	site     *site.Site
	recorder *record.Recorder
	socket   string // the path of the bastion's socket
}

// API returns the host API for the bastion that listens on this socket.
func (r *Recovery) API(socket string) HostAPI {
	return HostAPI{recovery: r, site: r.site, recorder: r.recorder, socket: socket}
}

// Do carries out one call and records it.
func (a HostAPI) Do(ctx context.Context, c bastion.Call, s harness.Streams) (code int, err error) {
	c, toolPlace := realstep.CutPlace(c)
	if command.Completes(c) { // nobody typed this
		code, err = a.handle(ctx, c, s)
		return code, a.classify(ctx, command.Host(c), err)
	}
	if c.By == "" {
		c.By = a.recovery.name
	}
	host := command.Host(c)
	shown := a.shown(c)
	reported, isStep := realstep.Of(shown)
	if reported.Kind == realstep.Note {
		a.recorder.Say(harness.WarningEvent, host, "%s", reported.Title)
		a.recorder.AddNote(host, reported.Place, reported.Title)
		return 0, nil
	}
	change := a.recovery.changes.number(c)
	interruption := a.recovery.interruption.Load()
	a.recovery.effects.Wait() // interruption is loaded first: it must refuse this command even if it is cleared during the wait
	ended, err := interruption.begins(ctx, shown, change)
	if err != nil {
		return 0, err
	}
	defer ended()
	step := a.recovery.step(c.By, host, command.Summary(shown), command.Typed(shown))
	step.Looks = !command.Changes(c)
	step.Place = cmp.Or(reported.Place, toolPlace)
	step.Change = change
	step.Kind = kindOf(c)
	step.CopiesOut = copiesOut(c)
	if reported.Kind == realstep.Typed {
		defer a.recovery.typedLines.begin(step)()
	} else {
		step.Indirect = a.recovery.typedLines.runs(step)
	}
	if a.recovery.Observer != nil {
		a.recovery.Observer.StepBegins(c, step)
	}
	recordEffects := a.recovery.trackEffects(ctx, step, reported.Kind)
	out := clip.Clip{Most: maxOutputKept}
	errOut := clip.Clip{Most: maxOutputKept}
	outKept := a.site.Backups.Store.Secrets.Writer(&out)
	errKept := a.site.Backups.Store.Secrets.Writer(&errOut)
	fed := &input{from: s.In}
	var result realstep.Result
	if isStep {
		screen := a.recovery.terminalOf(c.By)
		screen.begin(step.Number)
		result, err = realstep.Await(s.In, s.Out)
		if reported.Kind == realstep.Typed && err == nil {
			result.Stderr += screen.outputOf(ctx, step, result.Code)
		}
		code = result.Code
		fed.head = result.Input
		fed.total = int64(len(result.Input)) + result.InputDropped
		_, _ = io.WriteString(outKept, result.Stdout)
		_, _ = io.WriteString(errKept, result.Stderr)
	} else {
		code, err = a.handle(ctx, c, tapped(c, s, fed, outKept, errKept))
	}
	// A Clip accepts every write, so these calls cannot fail.
	_ = outKept.Close()
	_ = errKept.Close()
	step.Took = a.recorder.Now() - step.At
	skipped := harness.StepOutcome(result.Outcome) == harness.StepSkipped
	recordEffects(!skipped)
	if skipped { // a skipped step cannot cause an outage, and does not count toward an interruption
		step.Looks = true
		step.Change = 0
	}
	step.DataVanished = a.site.Disks.Vanished(ctx, host)
	step.Input, step.InputDropped = fed.kept()
	step.Input = a.recovery.redact(step.Input)
	if result.Expanded != strings.TrimSpace(command.Typed(c)) {
		step.Expanded = a.recovery.redact(result.Expanded)
	}
	stdout, dropped := out.Kept()
	stderr, more := errOut.Kept()
	step.Output = harness.Output{Stdout: string(stdout), Stderr: string(stderr), Dropped: dropped + more + result.Dropped, ExitCode: code, Duration: step.Took}
	if err != nil {
		step.Error = a.recorder.Passwords.Command(a.recovery.redact(err.Error())) // an observer shows it
		step.ExitUnknown = errors.Is(err, realstep.ErrExitUnknown)
	}
	step.Tolerated = result.Tolerated
	step.Outcome = cmp.Or(harness.StepOutcome(result.Outcome), derived.Outcome(step))
	if a.recovery.Observer != nil {
		a.recovery.Observer.StepEnds(c, step, int64(len(stdout))+dropped+result.Dropped)
	}
	if err := a.recorder.AddStep(step); err != nil {
		a.recorder.Broke("", err)
	}
	return code, a.classify(ctx, host, err)
}

func kindOf(c bastion.Call) harness.StepKind {
	switch step, isStep := realstep.Of(c); {
	case step.Kind == realstep.Block:
		return harness.StepBlock
	case step.Kind == realstep.ShellTask, step.Kind == realstep.ModuleTask:
		return harness.StepTask
	case isStep, c.Verb == bastion.Tool:
		return harness.StepCommand
	}
	return harness.StepOperation
}

// copiesOut reports whether a call copies a file or a snapshot from a host to this machine.
func copiesOut(c bastion.Call) bool {
	if c.Verb == bastion.Tool {
		return shellscan.Lookup(c.Args).Is(shellscan.SavesSnapshot)
	}
	return c.Verb == bastion.Get || c.Verb == bastion.GetTree
}

// tapped returns the streams of a call, changed so that its input and output are also recorded.
func tapped(c bastion.Call, s harness.Streams, in io.Reader, out, errOut io.Writer) harness.Streams {
	if c.Verb == bastion.Exec {
		s.In = in
	}
	if !operation.Of(c.Verb).Raw {
		s.Out = io.MultiWriter(s.Out, out)
	}
	s.Err = io.MultiWriter(s.Err, errOut)
	return s
}

func (r *Recovery) redact(text string) string { return r.site.Backups.Store.Secrets.Redact(text) }

// shown returns a call without its secrets. They are masked before the call is quoted and cut to a summary.
func (a HostAPI) shown(c bastion.Call) bastion.Call {
	c.Args = slices.Clone(c.Args)
	for i, arg := range c.Args {
		c.Args[i] = a.recovery.redact(arg)
	}
	passwords := &a.recorder.Passwords
	if step, ok := realstep.Of(c); ok {
		step.Command = passwords.Command(step.Command)
		step.Title = passwords.Command(step.Title)
		return step.Call(c.By)
	}
	c.Args = passwords.Args(c.Args)
	return c
}

// maxOutputKept is how many bytes are kept from each end of a call's output. It is small, because there may be
// thousands of calls.
const maxOutputKept = 16 << 10

// harnessError is a failure of the harness during a call.
type harnessError struct{ err error }

func (e harnessError) Error() string { return e.err.Error() }
func (e harnessError) Unwrap() error { return e.err }

// blameHarness wraps an error from host provisioning or the backup store in harnessError, unless the operator caused it.
func blameHarness(ctx context.Context, err error) error {
	if err == nil || ctx.Err() != nil || errors.Is(err, site.ErrMistake) || errors.Is(err, backups.ErrUnfit) || errors.Is(err, harness.ErrNoBackup) {
		return err
	}
	return harnessError{err}
}

// classify ends the drill if an error is the harness's. Otherwise it returns the error as a refusal for the operator.
func (a HostAPI) classify(ctx context.Context, host string, err error) error {
	var ours harnessError
	switch {
	case err == nil:
		return nil
	case ctx.Err() != nil:
		return err // the caller has hung up, or the drill is over
	case errors.As(err, &ours) && errors.Is(err, syscall.ENOSPC) && a.recorder.Marked(harness.ProcedureBegan):
		// The recovery probably filled the disk itself, so the caller gets the error.
		a.recorder.Say(harness.WarningEvent, host, "the command failed: %v", err)
	case errors.Is(err, harness.ErrAgentLost), errors.As(err, &ours):
		a.recorder.Broke(host, err)
		return err
	}
	return &bastion.Refusal{Err: withDiskFullHint(host, err)}
}

// withDiskFullHint adds advice to an error about a full disk. If host is "", it is the disk that new hosts would use.
func withDiskFullHint(host string, err error) error {
	if !errors.Is(err, syscall.ENOSPC) {
		return err
	}
	if host == "" {
		return hint.Default(err, "the disk is full: free some space with firedrill host exec NAME -- rm FILE on a host that shares it, and try again")
	}
	return hint.Default(err, fmt.Sprintf("the disk of host %s is full: free some space with firedrill host exec %[1]s -- rm FILE, "+
		"and try again; if a fault filled the disk, run firedrill host heal %[1]s", host))
}
