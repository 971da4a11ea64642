package team

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/record"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer/dataloss"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer/manual"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/gameday"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/bastion"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/reports"
)

// Plan configures a game day.
type Plan struct {
	Scenario  harness.Scenario
	Layout    *layout.Cluster    // the system containers; nil if the team's shells run locally
	Surprise  bool               // the team does not know the scenario
	Quiet     time.Duration      // the time from the start to the fault
	StepNames []string           // the steps of the documented procedure, for the facilitator
	Runbooks  []*runbook.Runbook // that the team finds on the workstation
	Reference *runbook.Runbook   // the one among them that is meant for this disaster, or nil
	// Open announces that players can join; see drill.GameDay.
	Open func(ctx context.Context, e gameday.Exercise, socket string) error
	// WriteReport writes the after-action report and returns its path; nil: no report is written.
	WriteReport func(reports.Report) string
	// Invited names the players who join from other machines.
	Invited []string
	// Observe returns the evidence with the cluster's current state, without the operation log and the unused hosts.
	Observe func(ctx context.Context, unused []string) harness.Evidence
	// ListFiles returns the checksums of the files in a system container's directory or in a bucket; see backupfiles.List.
	ListFiles func(ctx context.Context, h harness.Host, location string, depth int, skipped string) (map[string]string, error)
}

// GameDay is a recovery by a team.
type GameDay struct {
	seat      seat
	recovery  *manual.Recovery
	procedure *recoverer.Procedure
	site      *site.Site
	recorder  *record.Recorder
	state     *state
	plan      Plan
	losses    *dataloss.Detector
	drill     context.Context // the drill's context
	ordered   sync.WaitGroup  // faults that the facilitator ordered, and checks of the goals
	checking  sync.Mutex      // held while the goals are checked
	server    *bastion.Server
	served    chan error // how the bastion ended
	news      *news      // nil before open

	watchers    sync.WaitGroup  // the goroutines that monitor the cluster
	watching    context.Context // ends when the game day is closed
	endWatching context.CancelFunc
	monitor     monitor
	checkpoints checkpoints

	backupCopies []*backupCopies // set before the recovery begins

	closed bool
}

// New returns the hooks for a recovery by a team.
func New(ctx context.Context, p *recoverer.Procedure, plan Plan) recoverer.Hooks {
	g := &GameDay{procedure: p, site: p.Site, recorder: p.Recorder, plan: plan, drill: ctx}
	g.seat, g.recovery = newSeat(p, plan)
	say := func(format string, args ...any) { g.recorder.Say(harness.TeamEvent, "", format, args...) }
	g.state = newState(plan.Surprise, p.Within, g.recorder.Now, say)
	g.state.rto = rtoOf(plan.Scenario.Promises)
	g.watching, g.endWatching = context.WithCancel(context.Background())
	g.losses = dataloss.New(g.watching, g.site, g.state, plan.Scenario.Promises)
	g.recovery.Observer = g
	g.site.Team = g.await
	p.Silent = true
	if plan.Surprise {
		g.recorder.Say(harness.DrillEvent, "", "surprise mode: the scenario is revealed when the game day is over")
	}
	hooks := g.recovery.Hooks()
	hooks.AwaitStrike = g.awaitStrike
	hooks.Strike = g.strike
	hooks.Recover = g.recover
	hooks.Close = g.close
	hooks.Answered = g.state.Answered
	hooks.Serves = g.state.Serves
	hooks.Unmeasured = g.state.Unmeasured
	hooks.Prepare = g.seat.prepare
	hooks.Holds = g.losses.Learn
	hooks.Judged = g.judged
	return hooks
}

// open sets up the team's working environment, starts the bastion, and announces that players can join.
func (g *GameDay) open(ctx context.Context) (err error) {
	if err := g.recovery.OpenDesk(); err != nil {
		return err
	}
	for _, v := range g.recorder.Evidence().Before {
		g.losses.Learn(v.Host, v.Revision, g.recorder.Now())
	}
	g.recovery.Begin(nobody)
	if g.news, err = openNews(g.recovery.Desk().Dir(), g.state, g.recovered); err != nil {
		return err
	}
	if g.server, err = bastion.ListenToTeam(g.recovery.Desk().Dir()); err != nil {
		return err
	}
	rules := &calls{api: g.recovery.API(g.server.Path()), state: g.state, seat: g.seat, greeting: g.greeting(), news: g.news.server.Path()}
	rules.checkGoals = g.checkGoals
	g.state.openLobby(g.plan.Invited)
	err = g.seat.open(ctx, g.rulesForSeat(rules))
	g.served = make(chan error, 1)
	go func() {
		err := crew.Surely(func() error { return g.server.Serve(rules) })
		if err != nil {
			g.recorder.Broke("", err) // the team reaches no host any more
		}
		g.served <- err
	}()
	if err != nil {
		return err
	}
	g.watch()
	g.state.say("the game day is open")
	return g.plan.Open(ctx, exercise{g}, g.server.Path())
}

// openDeadline is the timeout for open, including the start of the dashboard.
const openDeadline = 60 * time.Second

// awaitStrike opens the game day and waits until the time of the fault, which only the facilitator knows.
func (g *GameDay) awaitStrike(ctx context.Context, ready func(context.Context) error) error {
	opening, cancel := context.WithTimeout(ctx, openDeadline+g.recorder.Slack(openDeadline))
	defer cancel()
	if err := g.open(opening); err != nil {
		return fmt.Errorf("open the game day: %w", err)
	}
	if err := g.withFewBackups(ctx, lobbyBackupDelay, g.state.awaitStart); err != nil {
		return err
	}
	g.state.planStrike(g.recorder.Now() + g.plan.Quiet)
	for {
		if err := g.withFewBackups(ctx, quietBackupDelay, g.state.waitUntilFault); errors.Is(err, errEnded) {
			return nil // see strike
		} else if err != nil {
			return err
		}
		err := ready(ctx)
		if err == nil {
			err = wait.Within(ctx, g.site.Limit(restartTimeout), g.awaitAllRunning)
		}
		if err != nil {
			return err
		}
		// A pause that began in the meantime also delays the fault.
		if g.state.tryArm() {
			return nil
		}
		g.site.Backups.Release()
	}
}

// restartTimeout is how long the team has to restart members that it stopped before the fault.
const restartTimeout = 60 * time.Second

// awaitAllRunning waits until etcd is running on every original host, since the team may be restarting one. Injecting the fault
// into a broken cluster would produce a different scenario. It returns at once during a pause, when the team cannot repair
// anything.
func (g *GameDay) awaitAllRunning(ctx context.Context) error {
	err := wait.Until(ctx, wait.Often, "etcd is running on every host, so that the fault can be injected", func(ctx context.Context) (bool, string) {
		if g.state.IsOver() || g.state.isPaused() {
			return true, ""
		}
		for _, name := range g.site.Cluster.Initial {
			h := g.site.Hosts.Named(name)
			if h == nil {
				return false, name + " is gone"
			}
			state, err := h.Etcd(ctx)
			g.site.Hosts.NoteLost(h, err)
			if err != nil || state.PID == 0 || state.Paused {
				return false, fmt.Sprintf("%s: %s, %v", name, state, err)
			}
		}
		return true, ""
	})
	if err != nil && ctx.Err() != nil {
		return hint.Add(err, "the team changed the cluster before the fault, so the scenario cannot start; the transcript shows the commands")
	}
	return err
}

// strike injects the scenario's fault, unless the game day has already ended.
func (g *GameDay) strike(ctx context.Context, inject func(context.Context) error) error {
	if err := g.losses.Survey(ctx, true); err != nil {
		return err
	}
	if !g.state.markFaultInjected() {
		g.recorder.Say(harness.DrillEvent, "", "no fault was injected, so there is nothing to recover from: %s", g.state.why())
		return nil
	}
	if err := inject(ctx); err != nil {
		return err
	}
	g.losses.Struck(ctx)
	return nil
}

// recover waits for the team, within the time that it has.
func (g *GameDay) recover(ctx context.Context) error {
	within, cancel := g.deadline(ctx)
	defer cancel()
	g.backupCopies = g.findBackupCopies(ctx)
	g.state.begins()
	if g.recorder.Evidence().Deletion != nil { // no client fails, so nothing else would ring the alarm
		g.state.raise("somebody deleted the keys below " + harness.AppPrefix + "; " + harness.IncidentFile + " on each host has the time of the deletion")
	}
	g.recorder.Say(harness.DrillEvent, "", "the team's recovery begins")
	if err := g.procedure.Run(ctx, within); err != nil {
		return err
	}
	g.recovery.NoteLeft(ctx, nil)
	return nil
}

// deadline returns a context that expires with the team's time limit, which counts from the fault and excludes pauses.
func (g *GameDay) deadline(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	var waiting sync.WaitGroup
	waiting.Go(func() {
		if g.state.waitSinceFault(ctx, g.procedure.Within) == nil {
			cancel(fmt.Errorf("the team's time limit of %v expired: %w", g.procedure.Within, context.DeadlineExceeded))
		}
	})
	return ctx, func() {
		cancel(nil)
		waiting.Wait()
	}
}

// await waits until the team is done, is stopped, or runs out of time. It then cuts off the team's access, so that the cluster
// is checked as it was left.
func (g *GameDay) await(ctx context.Context) (out harness.Output, err error) {
	select {
	case <-g.state.over:
	case <-ctx.Done():
		if errors.Is(context.Cause(ctx), context.DeadlineExceeded) {
			g.state.timeIsUp()
		}
	}
	if err := g.shut(); err != nil {
		return out, err
	}
	why := g.state.why()
	switch game := g.state.record(); {
	case game.Ended.By == "":
		return harness.Output{Stderr: why + "; " + g.state.lastTyped() + "\n"}, context.Cause(ctx)
	case game.Stopped != "":
		return harness.Output{ExitCode: 1, Stderr: why + "\n"}, nil
	case game.Left:
		return harness.Output{ExitCode: harness.DoesNotApply, Stdout: why + "\n"}, nil
	}
	return harness.Output{Stdout: why + "\n"}, nil
}

// disconnectTimeout is how long to wait for the shells to receive a final message.
const disconnectTimeout = 2 * time.Second

// shut ends the team's part: it tells the shells why, and stops their commands.
func (g *GameDay) shut() (err error) {
	if g.closed {
		return nil
	}
	g.closed = true
	g.state.finish("the drill was stopped") // unless somebody ended it before
	if g.server != nil {
		g.state.awaitLeave(disconnectTimeout)
		err = errors.Join(g.server.Close(), <-g.served)
	}
	err = errors.Join(err, g.seat.close(g.drill))
	g.ordered.Wait()
	g.endWatching()
	g.watchers.Wait()
	g.recovery.End()
	if g.plan.Surprise {
		g.recorder.Say(harness.DrillEvent, "", "%s: %s", g.plan.Scenario.Name, g.plan.Scenario.Summary)
	}
	game := g.state.record()
	ev := g.recorder.Evidence()
	credit(&game, &ev, g.state.StruckAt())
	game.Symptom = g.state.whyAlarm()
	game.Checkpoints = g.checkpoints.list
	if g.plan.Scenario.NeedsRecovery { // the summary of a documented scenario describes its procedure too
		game.Summary = g.plan.Scenario.Summary
	}
	g.recorder.SetGameDay(game)
	return err
}

// close ends the team's part, if it has not ended, and removes the desk.
func (g *GameDay) close() error { return errors.Join(g.shut(), g.recovery.CloseDesk()) }

// AwaitBegun waits until the spare hosts are ready. Before the fault it returns at once.
func (g *GameDay) AwaitBegun(ctx context.Context) error { return g.state.awaitBegun(ctx) }

// judged publishes the verdict and the after-action report's path to the dashboard and the shells.
func (g *GameDay) judged(report *reports.Report) {
	verdict := ""
	path := ""
	text := noVerdict
	otherEtcd := ""
	if report != nil {
		if g.plan.WriteReport != nil {
			path = g.plan.WriteReport(*report)
		}
		verdict = report.Verdict.String()
		text = verdictText(g.plan.Scenario, report, path)
		g.state.setDebrief(debriefOf(*report))
		if m := report.VersionMismatch; m != nil {
			otherEtcd = m.String()
		}
	}
	g.state.concluded(verdict, otherEtcd, path)
	if g.news != nil {
		g.news.conclude(text)
	}
}

// Quiet returns a random delay before the fault, between shortest and longest. It uses a separate generator, so that a seed
// yields the same backup age at the fault as in an unattended drill.
func Quiet(seed int64, shortest, longest time.Duration) time.Duration {
	rnd := rand.New(rand.NewPCG(uint64(seed), 0x67616d65))
	return shortest + time.Duration(rnd.Int64N(int64(longest-shortest)+1))
}
