package manual

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/record"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/bastion"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/clip"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/operator"
)

// runbook is a recovery by a program of the user's own.
type runbook struct {
	recovery  *Recovery
	procedure *recoverer.Procedure
	site      *site.Site
	recorder  *record.Recorder
	run       func(ctx context.Context, path string) (harness.Output, error) // runs the program once

	hidden string       // directory that the program finds empty; "": none
	left   []string     // commands that the program left running at the desk
	end    func() error // ends them; nil: nothing was left running
	known  operator.Facts
}

// NewRunbook returns the hooks for a recovery by the user's program. If the operating system allows it, the evidence directory
// is hidden from the program.
func NewRunbook(ctx context.Context, p *recoverer.Procedure) recoverer.Hooks {
	r := &runbook{recovery: New(p), procedure: p, site: p.Site, recorder: p.Recorder}
	r.run = r.program
	r.hide(ctx)
	r.site.Hosts.Listeners = append(r.site.Hosts.Listeners, r.noteUnsupported)
	return r.hooks()
}

// noteUnsupported records that a host's built-in command has refused a call. What the original would have done is unknown, so
// that can explain any failure, and can hide a mistake.
func (r *runbook) noteUnsupported(e harness.HostEvent) {
	const reason = "the built-in %s of the drill's hosts does not support one of the runbook's calls; change that call, or use --cluster"
	if e.Kind == harness.CommandUnsupported {
		r.recorder.AddLimitation(harness.Limitation{Reason: fmt.Sprintf(reason, e.Text), PreventsPass: true})
	}
}

// Printer returns a writer for the output of a runbook on a host, or on the workstation if host is "". The timeline gets its
// lines, and keep gets all of it.
type Printer func(host string, keep *clip.Clip) io.Writer

// RunbookHooks returns the recovery by a runbook that does not run on this machine. run runs it once. Its error wraps
// context.Canceled if it ended the runbook because the drill refused a step.
func (r *Recovery) RunbookHooks(run func(context.Context, Printer) (harness.Output, error)) recoverer.Hooks {
	return (&runbook{
		recovery: r, procedure: r.procedure, site: r.site, recorder: r.recorder,
		run: func(ctx context.Context, path string) (harness.Output, error) {
			told := &outputLog{recovery: r, by: filepath.Base(path)}
			defer told.end()
			return run(ctx, told.stream)
		},
	}).hooks()
}

func (r *runbook) hooks() recoverer.Hooks {
	r.site.Runbook = r.execute
	hooks := r.recovery.Hooks()
	hooks.Recover = r.recover
	hooks.Close = r.close
	return hooks
}

// recover runs the program, and records what it left running.
func (r *runbook) recover(ctx context.Context) error {
	r.recorder.Say(harness.DrillEvent, "", "the user's own runbook begins")
	within, cancel := context.WithTimeout(ctx, r.procedure.Within)
	defer cancel()
	if err := r.procedure.Run(ctx, within); err != nil {
		return err
	}
	r.recovery.NoteLeft(ctx, r.left)
	return nil
}

// unguarded is the exit status reported for a program that killed its supervising guard process. It is the status for SIGKILL.
const unguarded = 128 + 9

// execute runs the program at a desk that has what an on-call engineer has: tools, certificates,
// addresses, backups and the bastion.
func (r *runbook) execute(ctx context.Context, path string) (harness.Output, error) {
	r.recovery.Begin(filepath.Base(path))
	defer r.recovery.End()
	if r.procedure.Interruption.Step > 0 {
		if out, again, err := r.interrupted(ctx, path); !again || err != nil {
			return out, err
		}
	}
	return r.run(ctx, path)
}

// program runs the program once.
func (r *runbook) program(ctx context.Context, path string) (out harness.Output, err error) {
	by := filepath.Base(path)
	server, err := bastion.Listen(r.recovery.Desk().Dir())
	if err != nil {
		return out, err
	}
	ctx, cut := context.WithCancel(ctx)
	defer cut()
	if r.known.By == "" { // a second run gets the same facts as the first
		r.known = r.recovery.facts(ctx, r.recovery.Desk(), "", by)
	}
	r.known.Bastion = server.Path()
	r.recorder.Output.Learn(r.recovery.Desk().Dir(), r.known.Bastion)
	served := make(chan error, 1)
	go func() {
		defer cut() // stop the runbook once it can no longer reach the hosts
		served <- crew.Surely(func() error { return server.Serve(r.recovery.API(server.Path())) })
	}()
	cutOff := func() error { return errors.Join(server.Close(), <-served) }

	told := &outputLog{recovery: r.recovery, by: by}
	var stdout, stderr clip.Clip
	code, left, err := r.recovery.Desk().RunAndLeave(ctx, operator.Program{
		Path: path, Unseen: r.hidden, Env: r.recovery.Desk().Environment(withoutPathsTo(r.recorder.Dir, os.Environ()), r.known),
		Streams: harness.Streams{Out: told.stream("", &stdout), Err: told.stream("", &stderr)},
	})
	if left == nil {
		err = errors.Join(err, cutOff())
	} else {
		r.left = left.Commands
		r.recovery.deskIdle = left.Ended()
		r.end = func() error { _, err := left.End(); return errors.Join(err, cutOff()) }
	}
	told.end()
	text, dropped := stdout.Kept()
	complaints, more := stderr.Kept()
	out = harness.Output{Stdout: string(text), Stderr: string(complaints), Dropped: dropped + more, ExitCode: code}
	switch {
	case errors.Is(err, operator.ErrUnfit):
		return out, fmt.Errorf("%w: %w", harness.ErrNotExecutable, err)
	case errors.Is(err, operator.ErrUnguarded):
		// The program killed its guard process. That is a failure of the runbook, not of firedrill.
		return harness.Output{Stdout: out.Stdout, Stderr: out.Stderr + err.Error() + "\n", Dropped: out.Dropped, ExitCode: unguarded}, nil
	}
	return out, err
}

// close ends what the program left running, and removes the desk.
func (r *runbook) close() error {
	var errs []error
	if r.end != nil {
		errs = append(errs, r.end())
		r.end = nil
	}
	return errors.Join(append(errs, r.recovery.CloseDesk())...)
}
