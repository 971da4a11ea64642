package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/terminal"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/gameday"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// pages are the pages of a game day.
type pages interface {
	WallURL() string
	FacilitatorURL() string
	Close() error
}

// notOpen stands in a game day that is only validated.
func notOpen(context.Context, gameday.Exercise, string) error {
	return errors.New("this game day has no way to open")
}

// liveGameDay is a game day that is held.
type liveGameDay struct {
	*parallelRunner
	ctx    context.Context
	listen string

	exercise    atomic.Pointer[gameday.Exercise] // nil: not open yet
	pages       pages
	closed      atomic.Bool // the terminal was closed
	interrupted atomic.Bool // the team's drill was interrupted
	judged      atomic.Bool // the team's drill has ended
}

// lastWords is how long a terminal may take to show the end of the output.
const lastWords = 2 * time.Second

// detach makes the game day independent of its terminal, and lets it take signals: see hears.
// The returned function ends that.
func (l *liveGameDay) detach() func() error {
	out, beside := l.console.Out, l.console.Err
	screen, notes := terminal.NewNonBlockingWriter(out), terminal.NewNonBlockingWriter(beside)
	l.console.Out, l.console.Err = screen, notes
	back := l.signals.takenBy(l.hears, notes)
	return func() error {
		back()
		err := errors.Join(screen.End(lastWords), notes.End(lastWords))
		l.console.Out, l.console.Err = out, beside
		if err == nil || l.closed.Load() {
			return nil
		}
		return fmt.Errorf("write the output: %w", err)
	}
}

// hears takes a signal, or returns false to have the command torn down. A closed terminal does
// not end a game day. The first interrupt stops it, with a report; the second, or one before it
// is open, tears it down.
func (l *liveGameDay) hears(s os.Signal) bool {
	if s == syscall.SIGHUP {
		l.closed.Store(true)
		return true
	}
	e := l.exercise.Load()
	if e == nil || l.judged.Load() || !l.interrupted.CompareAndSwap(false, true) {
		return false
	}
	text := "the game day is stopped, and the checks run"
	if (*e).Stop(errInterrupted.Error()) != nil { // it is over already
		text = "the checks are completed, without a comparison"
	}
	l.console.Say("firedrill: interrupted: %s\nhint: a second interrupt tears the cluster down at once, without a report", text)
	return true
}

// conduct holds the game day and writes its reports.
func (l *liveGameDay) conduct(team, own job, alone bool, files drillFiles) error {
	outcomes := l.run(team, alone, own)
	l.code = exitBroke
	if len(outcomes) == 0 || outcomes[0].Err != nil {
		return l.writeDrillFiles(files, outcomes)
	}
	l.code = codeOf(outcomes[0].Report.Verdict)
	err := l.compare(outcomes)
	path, aerr := afterAction(outcomes[0])
	if aerr == nil {
		l.console.Progress("\nafter-action report: " + path + "\n")
	}
	return errors.Join(err, aerr, l.writeDrillFiles(files, outcomes))
}

// run runs the team's drill, and the one that it is compared with.
func (l *liveGameDay) run(team job, alone bool, own job) []render.Outcome {
	team.options.GameDay.Open = l.open
	team.options.GameDay.Paper = func(r reports.Report) string {
		path, err := afterAction(render.Outcome{Scenario: r.Scenario, Runtime: r.Runtime, Seed: r.Seed, Report: r})
		if err != nil {
			return "" // it is written again at the end, which reports the error
		}
		return path
	}
	team.shows = l.shows
	l.console.Progress("preparing a cluster; what breaks, and when, is not shown here\n\n")
	outcomes := l.parallelRunner.run(l.ctx, []job{team})
	l.judged.Store(true)
	if alone || len(outcomes) == 0 || outcomes[0].Err != nil || l.ctx.Err() != nil {
		return outcomes
	}
	if l.interrupted.Load() {
		l.console.Progress("\nno comparison, because the game day was interrupted\n")
		return outcomes
	}
	if len(outcomes[0].Report.Strikes) == 0 {
		l.console.Progress("\nno comparison, because nothing was broken\n")
		return outcomes
	}
	l.console.Progress(fmt.Sprintf("\nfor comparison: %s, seed %d, by its documented procedure\n\n", own.scenario.Name, own.options.Seed))
	return append(outcomes, l.parallelRunner.run(l.ctx, []job{own})...)
}

// open shows how to take part.
func (l *liveGameDay) open(_ context.Context, e gameday.Exercise, socket string) (err error) {
	text := "\nthe game day is open. In other terminals:\n\n" +
		"  firedrill shell --name YOU      a shell that reaches the hosts\n" +
		"  firedrill gameday --notice      you have seen that something is wrong\n" +
		"  firedrill gameday --done        you have recovered the cluster\n" +
		"  firedrill gameday --leave-it    you leave it as it is\n\n" +
		"They find this game day themselves or, with another TMPDIR, by --socket " + socket + "\n"
	// They are served until this command ends, also after the drill.
	if l.pages, err = l.app.pages(l.ctx, l.listen, e); err != nil {
		return fmt.Errorf("serve the pages: %w", err)
	}
	text += fmt.Sprintf("\n  the wall, for all               %s\n  the facilitator's page          %s\n\n", l.pages.WallURL(), l.pages.FacilitatorURL())
	l.exercise.Store(&e) // from now on an interrupt ends it with a report
	l.console.Progress(text)
	return nil
}

// shows reports whether an event is shown. Until the game day is over, events that would reveal
// the fault are not: a failed backup, for example.
func (l *liveGameDay) shows(event harness.Event) bool {
	switch event.Kind {
	case harness.StepEvent, harness.TeamEvent, harness.ServiceEvent:
		return true
	}
	e := l.exercise.Load()
	if e == nil {
		return false
	}
	phase := (*e).Wall().Phase
	return phase == gameday.Judging || phase == gameday.Over
}

// close closes the pages, if the game day was opened.
func (l *liveGameDay) close() error {
	if l.pages == nil {
		return nil
	}
	return l.pages.Close()
}
