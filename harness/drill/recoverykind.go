package drill

import (
	"context"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer/manual"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer/team"
)

// recoveryKind says who recovers, and what that changes in a drill. Only this file tells the kinds apart.
type recoveryKind struct {
	command string // by which the drill is run
	gameDay bool   // people recover
	manual  bool   // they, or a runbook, type the commands
	// within is the least deadline, unless the user gives another. A scenario's own is for steps
	// that follow each other at once.
	within time.Duration
	// checks adds to the scenario's promises and hazards.
	checks func(of *harness.Scenario)
	begin  func(context.Context, *drill, *recoverer.Procedure) recoverer.Hooks
}

var (
	documented = recoveryKind{
		command: "firedrill run", checks: func(*harness.Scenario) {},
		begin: func(_ context.Context, d *drill, steps *recoverer.Procedure) recoverer.Hooks {
			d.tellScenario()
			return steps.Hooks()
		},
	}
	runbook = recoveryKind{
		command: "firedrill run", manual: true, within: 10 * time.Minute, checks: manual.AddChecks,
		begin: func(ctx context.Context, d *drill, steps *recoverer.Procedure) recoverer.Hooks {
			d.tellScenario()
			return manual.NewRunbook(ctx, steps)
		},
	}
	people = recoveryKind{
		command: "firedrill gameday", gameDay: true, manual: true, within: 30 * time.Minute, checks: team.AddChecks,
		begin: func(ctx context.Context, d *drill, steps *recoverer.Procedure) recoverer.Hooks {
			g := d.opts.GameDay
			if !g.Surprise {
				d.tellScenario()
			}
			least, most := g.quiet()
			return team.New(ctx, steps, team.Plan{
				Scenario: d.scenario, Surprise: g.Surprise, Quiet: team.Quiet(d.opts.Seed, least, most), Book: g.Book, Open: g.Open, Paper: g.Paper,
			})
		},
	}
)

// kindOf returns the kind of recovery that has these steps.
func kindOf(steps []harness.Step) recoveryKind {
	by := documented
	for _, s := range steps {
		switch s.Do.(type) {
		case harness.ByTeam:
			return people
		case harness.Executable:
			by = runbook
		}
	}
	return by
}

func (d *drill) tellScenario() {
	d.recorder.Say(harness.DrillEvent, "", "%s: %s", d.scenario.Name, d.scenario.Summary)
}
