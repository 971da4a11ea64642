package drill

import (
	"context"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer/manual"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer/team"
)

// who is a kind of recovery, and what is special about its drills. Only this file tells the kinds apart.
type who struct {
	command string // by which the drill is run
	gameDay bool   // people recover
	desk    bool   // they, or a runbook, work at a desk
	// within is the least deadline, unless the user gives another. A scenario's own is for steps
	// that follow each other at once.
	within time.Duration
	// checks adds to the scenario's promises and hazards.
	checks func(of *harness.Scenario)
	begin  func(context.Context, *drill, recoverer.Procedure) (recoverer.Recoverer, recoverer.Witness)
}

var (
	documented = who{
		command: "firedrill run", checks: func(*harness.Scenario) {},
		begin: func(_ context.Context, d *drill, steps recoverer.Procedure) (recoverer.Recoverer, recoverer.Witness) {
			d.tellScenario()
			return &steps, recoverer.Nobody{}
		},
	}
	runbook = who{
		command: "firedrill run", desk: true, within: 10 * time.Minute, checks: manual.AddChecks,
		begin: func(ctx context.Context, d *drill, steps recoverer.Procedure) (recoverer.Recoverer, recoverer.Witness) {
			d.tellScenario()
			return manual.NewRunbook(ctx, steps), recoverer.Nobody{}
		},
	}
	people = who{
		command: "firedrill gameday", gameDay: true, desk: true, within: 30 * time.Minute, checks: team.AddChecks,
		begin: func(ctx context.Context, d *drill, steps recoverer.Procedure) (recoverer.Recoverer, recoverer.Witness) {
			g := d.opts.GameDay
			if !g.Surprise {
				d.tellScenario()
			}
			least, most := g.quiet()
			game := team.New(ctx, steps, team.Plan{
				Scenario: d.scenario, Surprise: g.Surprise, Quiet: team.Quiet(d.opts.Seed, least, most), Book: g.Book, Open: g.Open, Paper: g.Paper,
			})
			return game, game
		},
	}
)

// recoveredBy returns who these steps are for.
func recoveredBy(steps []harness.Step) who {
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
	d.Say(harness.DrillEvent, "", "%s: %s", d.scenario.Name, d.scenario.Summary)
}
