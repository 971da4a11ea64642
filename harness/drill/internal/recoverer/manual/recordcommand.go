package manual

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"syscall"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/bastion"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/backups"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/record"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer/command"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/harness/internal/operation"
	"github.com/etcd-firedrill/firedrill/harness/relay"
)

// HostAPI carries out the calls that arrive at the bastion. It records each as a step of the drill, with the name of
// the person who typed it.
type HostAPI struct {
	recovery *Recovery
	site     *site.Site
	recorder *record.Recorder
	socket   string // the bastion's
}

// API returns the host API for the bastion that listens on this socket.
func (r *Recovery) API(socket string) HostAPI {
	return HostAPI{recovery: r, site: r.site, recorder: r.recorder, socket: socket}
}

// Do carries out one call and records it.
func (a HostAPI) Do(ctx context.Context, c bastion.Call, s harness.Streams) (code int, err error) {
	if command.Completes(c) { // nobody typed this
		code, err = a.handle(ctx, c, s)
		return code, a.classify(ctx, command.Host(c), err)
	}
	if c.By == "" {
		c.By = a.recovery.name
	}
	host, shown := command.Host(c), a.shown(c)
	ended, err := a.recovery.interruption.begins(ctx, shown)
	if err != nil {
		return 0, err
	}
	defer ended()
	step := a.recovery.step(c.By, host, command.Summary(shown), command.Typed(shown))
	step.Looks = !command.Changes(shown)
	if a.recovery.Observer != nil {
		a.recovery.Observer.StepBegins(c, step)
	}
	out, errOut := relay.Clip{Most: maxOutputKept}, relay.Clip{Most: maxOutputKept}
	outKept, errKept := a.site.Backups.Store.Secrets.Writer(&out), a.site.Backups.Store.Secrets.Writer(&errOut)
	if !operation.Of(c.Verb).Raw {
		s.Out = io.MultiWriter(s.Out, outKept)
	}
	s.Err = io.MultiWriter(s.Err, errKept)
	fed := &input{from: s.In}
	if c.Verb == bastion.Exec {
		s.In = fed
	}
	code, err = a.handle(ctx, c, s)
	_, _ = outKept.Close(), errKept.Close() // a Clip takes everything
	step.Took = a.recorder.Now() - step.At
	step.Input, step.InputDropped = fed.kept()
	step.Input = a.recovery.redact(step.Input)
	stdout, dropped := out.Kept()
	stderr, more := errOut.Kept()
	step.Output = harness.Output{Stdout: string(stdout), Stderr: string(stderr), Dropped: dropped + more, ExitCode: code, Duration: step.Took}
	if err != nil {
		step.Error = a.recovery.redact(err.Error())
	}
	if a.recovery.Observer != nil {
		a.recovery.Observer.StepEnds(c, step, int64(len(stdout))+dropped)
	}
	if err := a.recorder.AddStep(step); err != nil {
		a.recorder.Broke("", err)
	}
	return code, a.classify(ctx, host, err)
}

func (r *Recovery) redact(text string) string { return r.site.Backups.Store.Secrets.Redact(text) }

// shown returns a call as it is recorded: without the secrets in it.
func (a HostAPI) shown(c bastion.Call) bastion.Call {
	c.Args = slices.Clone(c.Args)
	for i, arg := range c.Args {
		c.Args[i] = a.recovery.redact(arg)
	}
	if c.Verb == bastion.Exec {
		c.Args = bastion.MaskedCommand(c.Args)
	}
	return c
}

// maxOutputKept is how many bytes are kept from each end of a call's output. It is small, because there may be
// thousands of calls.
const maxOutputKept = 16 << 10

// harnessError is a failure of the harness during a call.
type harnessError struct{ err error }

func (e harnessError) Error() string { return e.err.Error() }
func (e harnessError) Unwrap() error { return e.err }

// blameHarness marks an error of the rack or of the backup store, unless the operator caused it.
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
		return hint.Default(err, "the disk is full: free some space on it, by firedrill host exec NAME -- rm FILE on a host that shares it, and try again")
	}
	return hint.Default(err, fmt.Sprintf("the disk of host %s is full: free some space on it, by firedrill host exec %[1]s -- rm FILE, and try again; if a fault filled it: firedrill host heal %[1]s", host))
}
