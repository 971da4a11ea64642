package manual

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/bastion"
	"github.com/etcd-firedrill/firedrill/harness/crew"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/operator"
	"github.com/etcd-firedrill/firedrill/harness/relay"
)

// Runbook is a recovery by a program of the user's own.
type Runbook struct {
	Recovery
	hidden string       // directory that the program finds empty; "": none
	left   []string     // commands that the program left running at the desk
	end    func() error // ends them; nil: nothing was left running
	known  operator.Facts
}

// NewRunbook returns the recovery by the program that the steps run. Where the system lets us, that
// program finds nothing where the evidence lies.
func NewRunbook(ctx context.Context, steps recoverer.Procedure) *Runbook {
	r := &Runbook{Recovery: Recovery{Procedure: steps}}
	r.Gives, r.Listeners = desk{r.Site, r}, append(r.Listeners, r.Watch)
	r.hide(ctx)
	return r
}

// desk is the site as the steps get it: one of them runs the program.
type desk struct {
	site.ForSteps
	runbook *Runbook
}

// Execute runs the user's program.
func (d desk) Execute(ctx context.Context, path string) (harness.Output, error) {
	return d.runbook.execute(ctx, path)
}

// AwaitTeam refuses: there is no team.
func (desk) AwaitTeam(context.Context) (harness.Output, error) {
	return harness.Output{}, fmt.Errorf("%w: wait for a team beside a runbook", site.ErrMistake)
}

// Recover runs the program, and records what it left running.
func (r *Runbook) Recover(ctx context.Context) error {
	r.Say(harness.DrillEvent, "", "the user's own runbook begins")
	within, cancel := context.WithTimeout(ctx, r.Within)
	defer cancel()
	if err := r.Run(ctx, within); err != nil {
		return err
	}
	r.NoteLeft(ctx, r.left)
	return nil
}

// unguarded is the exit status of a program that killed its guard: as if SIGKILL had ended it.
const unguarded = 128 + 9

// execute runs the program at a desk that has what an on-call engineer has: tools, certificates,
// addresses, backups and the bastion.
func (r *Runbook) execute(ctx context.Context, path string) (harness.Output, error) {
	r.Begin(filepath.Base(path))
	defer r.End()
	if r.Evidence.Interruption != nil {
		if out, again, err := r.interrupted(ctx, path); !again || err != nil {
			return out, err
		}
	}
	return r.program(ctx, path)
}

// program runs the program once.
func (r *Runbook) program(ctx context.Context, path string) (out harness.Output, err error) {
	by := filepath.Base(path)
	server, err := bastion.Listen(r.Desk().Dir())
	if err != nil {
		return out, err
	}
	ctx, cut := context.WithCancel(ctx)
	defer cut()
	if r.interruption != nil {
		r.interruption.end = cut
	}
	if r.known.By == "" { // whoever starts it again knows no more than before
		r.known = r.facts(ctx, r.Desk(), "", by)
	}
	r.known.Bastion = server.Path()
	served := make(chan error, 1)
	go func() {
		defer cut() // a runbook that reaches no host any more need not go on
		served <- crew.Surely(func() error { return server.Serve(HostAPI{&r.Recovery, server.Path()}) })
	}()
	cutOff := func() error { return errors.Join(server.Close(), <-served) }

	told := &printed{recovery: &r.Recovery, by: by}
	var stdout, stderr relay.Clip
	code, left, err := r.Desk().RunAndLeave(ctx, operator.Program{
		Path: path, Unseen: r.hidden, Env: r.Desk().Environment(elsewhere(r.Dir, os.Environ()), r.known),
		Streams: harness.Streams{Out: told.stream(&stdout), Err: told.stream(&stderr)},
	})
	if left == nil {
		err = errors.Join(err, cutOff())
	} else {
		r.left, r.deskIdle = left.Commands, left.Ended()
		r.end = func() error { _, err := left.End(); return errors.Join(err, cutOff()) }
	}
	told.end()
	r.Transcript.Told(!told.cut)
	text, dropped := stdout.Kept()
	complaints, more := stderr.Kept()
	out = harness.Output{Stdout: string(text), Stderr: string(complaints), Dropped: dropped + more, ExitCode: code}
	switch {
	case errors.Is(err, operator.ErrUnfit):
		return out, fmt.Errorf("%w: %w", harness.ErrNotExecutable, err)
	case errors.Is(err, operator.ErrUnguarded):
		// The program killed its guard as well, which is a finding.
		return harness.Output{Stdout: out.Stdout, Stderr: out.Stderr + err.Error() + "\n", Dropped: out.Dropped, ExitCode: unguarded}, nil
	}
	return out, err
}

// Close ends what the program left running, and removes the desk.
func (r *Runbook) Close() error {
	var errs []error
	if r.end != nil {
		errs = append(errs, r.end())
		r.end = nil
	}
	return errors.Join(append(errs, r.CloseDesk())...)
}
