package manual

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"syscall"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/bastion"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/backups"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/record"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer/command"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/relay"
)

// HostAPI is what the bastion leads to: what an on-call engineer can do with hosts and backups. Each
// call is a step of the drill, with the name of the person who typed it.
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
	if c.By == bastion.ByCompletion && c.Verb == bastion.List { // a shell completes a name, and nobody typed this
		code, err = a.do(ctx, c, s)
		return code, a.concern(ctx, command.Host(c), err)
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
	out, complaints := relay.Clip{Most: mostCallKept}, relay.Clip{Most: mostCallKept}
	outKept, complaintsKept := a.site.Backups.Store.Secrets.Writer(&out), a.site.Backups.Store.Secrets.Writer(&complaints)
	if isForPeople(c.Verb) {
		s.Out = io.MultiWriter(s.Out, outKept)
	}
	s.Err = io.MultiWriter(s.Err, complaintsKept)
	fed := &input{from: s.In}
	if c.Verb == bastion.Exec {
		s.In = fed
	}
	code, err = a.do(ctx, c, s)
	_, _ = outKept.Close(), complaintsKept.Close() // a Clip takes everything
	step.Took = a.recorder.Now() - step.At
	step.Input, step.InputDropped = fed.kept()
	step.Input = a.recovery.redact(step.Input)
	said, dropped := out.Kept()
	complained, more := complaints.Kept()
	step.Output = harness.Output{Stdout: string(said), Stderr: string(complained), Dropped: dropped + more, ExitCode: code, Duration: step.Took}
	if err != nil {
		step.Error = a.recovery.redact(err.Error())
	}
	if a.recovery.Observer != nil {
		a.recovery.Observer.StepEnds(c, step, int64(len(said))+dropped)
	}
	if unkept := a.recorder.AddStep(step); unkept != nil {
		a.recorder.Broke("", unkept)
	}
	return code, a.concern(ctx, host, err)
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

// mostCallKept is how many bytes of a call's output are kept from its beginning, and from its end:
// there may be thousands of calls.
const mostCallKept = 16 << 10

// isForPeople reports whether a verb prints something for people to read. Others print files, a
// program's environment with its secrets, or what is said to a tool.
func isForPeople(verb string) bool {
	switch verb {
	case bastion.Get, bastion.GetTree, bastion.Backup, bastion.Bundle, bastion.Logs, bastion.Env, bastion.Tool:
		return false
	}
	return true
}

// ownError is an error of the drill's own, in what an operator asked for.
type ownError struct{ err error }

func (e ownError) Error() string { return e.err.Error() }
func (e ownError) Unwrap() error { return e.err }

// own marks an error of the rack or of the backup store, unless the operator caused it.
func own(ctx context.Context, err error) error {
	if err == nil || ctx.Err() != nil || errors.Is(err, site.ErrMistake) || errors.Is(err, backups.ErrUnfit) || errors.Is(err, harness.ErrNoBackup) {
		return err
	}
	return ownError{err}
}

// concern separates what the operator has to deal with, a refusal, from what ends the drill.
func (a HostAPI) concern(ctx context.Context, host string, err error) error {
	var mine ownError
	switch {
	case err == nil:
		return nil
	case ctx.Err() != nil:
		return err // nobody wants it any more
	case errors.As(err, &mine) && errors.Is(err, syscall.ENOSPC) && a.recorder.Marked(harness.ProcedureBegan):
		// The recovery probably filled the disk itself, so the caller gets the error.
		a.recorder.Say(harness.WarningEvent, host, "what was asked for could not be done: %v", err)
	case errors.Is(err, harness.ErrAgentLost), errors.As(err, &mine):
		a.recorder.Broke(host, err)
		return err
	}
	return &bastion.Refusal{Err: withRoomFor(host, err)}
}

// withRoomFor adds what somebody can do about a full disk: on this host or, "", where new hosts have
// their disks.
func withRoomFor(host string, err error) error {
	if !errors.Is(err, syscall.ENOSPC) || strings.Contains(err.Error(), "\nhint: ") {
		return err
	}
	if host == "" {
		return fmt.Errorf("%w\nhint: the disk is full: free some space on it, by firedrill host exec NAME -- rm FILE on a host that shares it, and try again", err)
	}
	return fmt.Errorf("%w\nhint: the disk of host %s is full: free some space on it, by firedrill host exec %s -- rm FILE, and try again; if a fault filled it: firedrill host heal %[2]s", err, host, host)
}
