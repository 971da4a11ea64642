package gamedayrun

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/batch"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/console"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/sshserver"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/terminal"
	"github.com/etcd-firedrill/firedrill/harness/internal/gameday"
	"github.com/etcd-firedrill/firedrill/recovery"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// Pages serves the web pages of a game day: the shared dashboard (Wall) and the facilitator's page.
type Pages interface {
	WallURL() string
	FacilitatorURL() string
	WallHandler() http.Handler
	Attend() (leave func())
	Linger(ctx context.Context, announce func())
	Close() error
}

// GameDay runs one game day: the team's drill, the comparison drill and the debrief.
type GameDay struct {
	Runner       batch.Runner
	Signals      *console.Interrupts // may be nil
	Serve        func(gameday.Exercise) (Pages, error)
	SSH          *sshserver.Server // nil if no players are invited; closed by Conduct
	NoComparison bool
	// Save gets the outcomes before the debrief, which may be long. The team's outcome is the first.
	Save func([]render.Outcome) error

	exercise    atomic.Pointer[gameday.Exercise]   // nil until the game day is open
	endDebrief  atomic.Pointer[context.CancelFunc] // nil until the debrief starts
	pages       Pages
	closed      atomic.Bool // the terminal was closed
	interrupted atomic.Bool // the team's drill was interrupted
	judged      atomic.Bool // the team's drill has ended
}

// Conduct runs the game day, from the start of the cluster to the end of the debrief.
func (g *GameDay) Conduct(ctx context.Context, team, documented batch.Job) (err error) {
	attach := g.detach()
	defer func() {
		if g.pages != nil {
			err = errors.Join(err, g.pages.Close())
		}
		if g.SSH != nil {
			err = errors.Join(err, g.SSH.Close())
		}
		err = errors.Join(err, attach())
	}()

	outcomes, err := g.runDrills(ctx, team, documented)
	err = errors.Join(err, g.Save(outcomes))
	if len(outcomes) > 0 && outcomes[0].Err == nil {
		g.holdDebrief(ctx)
	}
	return err
}

// runDrills runs the team's drill and then the documented one, and writes the after-action report.
func (g *GameDay) runDrills(ctx context.Context, team, documented batch.Job) (outcomes []render.Outcome, err error) {
	progress := g.Runner.Console.Progress
	team.Options.GameDay.Open = g.open
	team.Options.GameDay.Paper = earlyAfterAction
	team.Shows = g.shows
	team.Clock = g.clock
	progress("preparing a cluster; the fault and its timing are not shown here\n\n")
	outcomes = g.Runner.Run(ctx, team)
	g.judged.Store(true)
	switch {
	case len(outcomes) == 0 || outcomes[0].Err != nil:
		return outcomes, nil
	case g.NoComparison || ctx.Err() != nil:
	case g.interrupted.Load():
		progress("\nno comparison, because the game day was interrupted\n")
	case len(outcomes[0].Report.Strikes) == 0:
		progress("\nno comparison, because no fault was injected\n")
	default:
		progress(fmt.Sprintf("\nfor comparison: %s, seed %d, recovered by %s\n\n", documented.Scenario.Name, documented.Options.Seed, RecoveryOf(documented)))
		g.Runner.Journal.ExpectUnlistedRun()
		g.Runner.Journal = nil // only the team's drill decides the result
		outcomes = append(outcomes, g.Runner.Run(ctx, documented)...)
		err = g.compare(outcomes, runbookOf(documented))
	}
	path, werr := writeAfterAction(outcomes[0])
	if werr == nil {
		progress("\nafter-action report: " + path + "\n")
	}
	return outcomes, errors.Join(err, werr)
}

// RecoveryOf describes how the comparison drill is recovered: by a runbook or by the documented procedure.
func RecoveryOf(documented batch.Job) string {
	if name := runbookOf(documented); name != "" {
		return "the runbook " + harness.Printable(name)
	}
	return "its documented procedure"
}

// runbookOf returns the file name of a drill's runbook, or "".
func runbookOf(j batch.Job) string {
	if own, isRunbook := j.Scenario.Recover.(recovery.Runbook); isRunbook {
		return filepath.Base(own.Path)
	}
	return ""
}

// flushTimeout is how long a terminal may take to show the end of the output.
const flushTimeout = 2 * time.Second

// detach makes the game day independent of its terminal, and passes signals to handle. The returned function undoes that.
func (g *GameDay) detach() func() error {
	c := g.Runner.Console
	out, errOut := c.Out, c.Err
	screen := terminal.NewNonBlockingWriter(out)
	notes := terminal.NewNonBlockingWriter(errOut)
	c.Out = screen
	c.Err = notes
	release := g.Signals.Intercept(g.handle, notes)
	return func() error {
		release()
		err := errors.Join(screen.End(flushTimeout), notes.End(flushTimeout))
		c.Out = out
		c.Err = errOut
		if err == nil || g.closed.Load() {
			return nil
		}
		return fmt.Errorf("write the output: %w", err)
	}
}

// handle handles a signal, or returns false to request an immediate teardown. Closing the terminal does not stop a game day.
// The first interrupt stops the game day and still produces a report. A second interrupt, or an interrupt before the game day
// is open, tears the cluster down. During the debrief, an interrupt only stops the web server.
func (g *GameDay) handle(s os.Signal) bool {
	if s == syscall.SIGHUP {
		g.closed.Store(true)
		return true
	}
	if end := g.endDebrief.Load(); end != nil {
		(*end)()
		return true
	}
	e := g.exercise.Load()
	if e == nil || g.judged.Load() || !g.interrupted.CompareAndSwap(false, true) {
		return false
	}
	text := "stopping the game day and running the checks"
	if (*e).Stop(console.ErrInterrupted.Error()) != nil { // the exercise has already ended
		text = "finishing the checks and skipping the comparison"
	}
	g.Runner.Console.Say("firedrill: interrupted: %s\nhint: a second interrupt tears the cluster down immediately, without a report", text)
	return true
}

// open serves the pages, and prints how to take part.
func (g *GameDay) open(_ context.Context, e gameday.Exercise, socket string) (err error) {
	text := "\nthe game day is open. In other terminals:\n\n" +
		"  firedrill shell --name YOU      open a shell with access to the hosts\n" +
		"  firedrill gameday --notice      report that you have noticed a problem\n" +
		"  firedrill gameday --check       show which goals are met so far\n" +
		"  firedrill gameday --done        report that you have recovered the cluster\n" +
		"  firedrill gameday --leave-it    report that you will not change the cluster\n\n" +
		"These commands find the game day automatically. With a different TMPDIR, add --socket " + socket + "\n"
	// The web pages stay available after the drill, until the command exits.
	if g.pages, err = g.Serve(e); err != nil {
		return fmt.Errorf("serve the web pages: %w", err)
	}
	text += fmt.Sprintf("\n  the dashboard, for everyone     %s\n  the facilitator's page          %s\n\n", g.pages.WallURL(), g.pages.FacilitatorURL())
	if g.SSH != nil {
		text += g.admitPlayers(e, socket)
	}
	g.exercise.Store(&e) // from now on, an interrupt still produces a report
	g.Runner.Console.Progress(text)
	return nil
}

// shows reports whether to print an event. Events that could reveal the fault, such as a failed backup, are hidden until the
// game day is over.
func (g *GameDay) shows(event harness.Event) bool {
	switch event.Kind {
	case harness.StepEvent, harness.TeamEvent, harness.ServiceEvent:
		return true
	}
	e := g.exercise.Load()
	if e == nil {
		return event.Kind == harness.ApplicationEvent // the wait for an application may be long
	}
	return isOver(*e)
}

// clock returns the time shown on the dashboard: the time since the fault, excluding pauses. It returns a placeholder until the
// alert fires, because a running clock would reveal the fault.
func (g *GameDay) clock() string {
	var wall gameday.Wall
	if e := g.exercise.Load(); e != nil {
		wall = (*e).Wall()
	}
	if wall.Alarm == 0 {
		return "-:--"
	}

	seconds := int((wall.Within - wall.Left).Seconds())
	if seconds < 3600 {
		return fmt.Sprintf("%d:%02d", seconds/60, seconds%60)
	}
	return fmt.Sprintf("%d:%02d:%02d", seconds/3600, seconds/60%60, seconds%60)
}
