package drill

import (
	"context"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/provider/backupfiles"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer/manual"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer/player"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer/team"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer/workstation"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
)

// recoveryKind describes how a drill differs when a procedure, a runbook or a team recovers the cluster.
type recoveryKind struct {
	command string // the command that runs the drill
	gameDay bool   // a team recovers
	manual  bool   // a team or a runbook issues the commands
	// within is the minimum deadline, unless the user sets one. A scenario's own deadline assumes that the steps follow each
	// other without a pause.
	within time.Duration
}

// RunbookWithin is the minimum time that a runbook gets, unless Options.Within is set.
const RunbookWithin = 10 * time.Minute

var (
	documented = recoveryKind{command: "firedrill run"}
	byRunbook  = recoveryKind{command: "firedrill run", manual: true, within: RunbookWithin}
	byTeam     = recoveryKind{command: "firedrill gameday", gameDay: true, manual: true, within: TeamWithin}
)

// kindOf returns the kind of recovery that has these steps.
func kindOf(steps []harness.Step) recoveryKind {
	by := documented
	for _, s := range steps {
		switch s.Do.(type) {
		case harness.ByTeam:
			return byTeam
		case harness.Executable:
			by = byRunbook
		}
	}
	return by
}

// loadRunbooks reads the runbook that runs in system containers, or the runbooks that are provided to a game day's team.
func (p *plan) loadRunbooks(o Options) (err error) {
	if p.layout == nil || o.skipsRunbook {
		return nil
	}

	for _, s := range p.steps {
		if program, ok := s.Do.(harness.Executable); ok {
			if o.Runbook, err = p.withVictimNames(o); err != nil {
				return err
			}
			if err := p.checkPlaceholders(runbook.Options(o.Runbook)); err != nil {
				return err
			}
			if o.Runbook.On, err = p.withReplacements(o.Runbook.On); err != nil {
				return err
			}
			if p.runbook, err = p.loadRunbook(program.Path, o.Runbook, o); err != nil {
				return err
			}
			return p.checkHostsOfRunbook()
		}
	}

	if o.GameDay == nil {
		return nil
	}
	o.NotCopied = withoutOutagePages(o.NotCopied, o.GameDay.Runbooks)
	for _, given := range o.GameDay.Runbooks {
		if namesReplacement(given.Options.On) { // the runbook is only copied, and may be for another disaster
			given.Options.On = p.hosts[0]
		}
		loaded, err := p.loadRunbook(given.Path, given.Options, o)
		if err != nil {
			return err
		}
		p.teamRunbooks = append(p.teamRunbooks, loaded)
		if p.reference == nil && slices.Index(o.GameDay.Book, given.Path) == 0 {
			p.reference = loaded
		}
	}
	return nil
}

// loadRunbook reads a runbook, and gives the hosts the programs that it needs.
func (p *plan) loadRunbook(file string, how RunbookOptions, o Options) (*runbook.Runbook, error) {
	victims := p.scenario.Victims
	if o.GameDay != nil { // the runbook is only copied, and may be for another disaster
		victims = harness.Victims{Hosts: p.hosts[:1], Survivor: p.hosts[0]}
	}
	cluster := withAddressPlaceholders(*p.layout, victims)
	loaded, err := runbook.LoadFor(p.neededBackup(), file, cluster, runbook.Options(how), append([]string{o.Out}, o.NotCopied...)...)
	if err != nil {
		return nil, err
	}

	if loaded.UsesAnsible() {
		p.layout.Workstation.Collections = true
	}
	loaded.UseDocker(p.layout)
	return loaded, nil
}

// newRecoverer returns the hooks for the drill's kind of recovery. It also logs the scenario's name, unless a game day keeps
// that secret.
func (d *drill) newRecoverer(ctx context.Context, steps *recoverer.Procedure) recoverer.Hooks {
	g := d.opts.GameDay
	if g == nil || !g.Surprise {
		d.recorder.Say(harness.DrillEvent, "", "%s: %s", d.scenario.Name, d.scenario.Summary)
	}

	switch {
	case d.plan.kind.gameDay:
		shortest, longest := g.quiet()
		return team.New(ctx, steps, team.Plan{
			Invited: g.Invited, Observe: d.interimEvidence, ListFiles: backupfiles.List,
			Scenario: d.scenario, Layout: d.plan.layout, Surprise: g.Surprise, Quiet: team.Quiet(d.opts.Seed, shortest, longest),
			StepNames: g.Book, Runbooks: d.plan.teamRunbooks, Reference: d.plan.reference, Open: g.Open, WriteReport: g.Paper,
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
