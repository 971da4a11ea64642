package drill

import (
	"context"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer/manual"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer/player"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer/team"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer/workstation"
	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
)

// recoveryKind says who recovers, and what that changes in a drill.
type recoveryKind struct {
	command string // by which the drill is run
	gameDay bool   // people recover
	manual  bool   // they, or a runbook, type the commands
	// within is the least deadline, unless the user gives another. A scenario's own is for steps
	// that follow each other at once.
	within time.Duration
}

// RunbookWithin is the least time that a runbook gets, unless Options.Within is set.
const RunbookWithin = 10 * time.Minute

var (
	documented = recoveryKind{command: "firedrill run"}
	byRunbook  = recoveryKind{command: "firedrill run", manual: true, within: RunbookWithin}
	people     = recoveryKind{command: "firedrill gameday", gameDay: true, manual: true, within: 30 * time.Minute}
)

// kindOf returns the kind of recovery that has these steps.
func kindOf(steps []harness.Step) recoveryKind {
	by := documented
	for _, s := range steps {
		switch s.Do.(type) {
		case harness.ByTeam:
			return people
		case harness.Executable:
			by = byRunbook
		}
	}
	return by
}

// loadRunbook reads the runbook, if there is one and it runs on real hosts.
func (p *plan) loadRunbook(o Options) error {
	for _, s := range p.steps {
		if program, ok := s.Do.(harness.Executable); ok && p.layout != nil {
			loaded, err := runbook.Load(program.Path, p.layout, runbook.Options(o.Runbook), o.Out)
			p.runbook, p.layout.Workstation.Collections = loaded, err == nil && loaded.UsesAnsible()
			if err == nil {
				loaded.UseDocker(p.layout)
			}
			return err
		}
	}
	return nil
}

// learnSecrets adds the secrets among the runbook's variables and input to a masker.
func (p *plan) learnSecrets(masker *password.Masker) {
	if p.runbook != nil {
		p.runbook.LearnSecrets(masker)
	}
}

// newRecoverer returns the hooks of the drill's kind of recovery. It names the scenario, unless that is a surprise.
func (d *drill) newRecoverer(ctx context.Context, steps *recoverer.Procedure) recoverer.Hooks {
	g := d.opts.GameDay
	if g == nil || !g.Surprise {
		d.recorder.Say(harness.DrillEvent, "", "%s: %s", d.scenario.Name, d.scenario.Summary)
	}
	switch {
	case d.plan.kind.gameDay:
		shortest, longest := g.quiet()
		return team.New(ctx, steps, team.Plan{
			Scenario: d.scenario, Layout: d.plan.layout, Surprise: g.Surprise, Quiet: team.Quiet(d.opts.Seed, shortest, longest),
			StepNames: g.Book, Open: g.Open, WriteReport: g.Paper,
		})
	case d.scenario.Schedule != nil:
		return player.Hooks(steps, *d.scenario.Schedule)
	case d.plan.runbook != nil:
		return workstation.Hooks(d.plan.runbook, steps, d.plan.layout)
	case d.plan.kind.manual:
		return manual.NewRunbook(ctx, steps)
	}
	return steps.Hooks()
}
