package team

import (
	"context"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer/manual"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/bastion"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/operator"
)

// seat is the environment in which the team works: local shells, or the workstation next to the system containers.
type seat interface {
	// open makes the seat ready for the team. rules handles the calls that come from it.
	open(ctx context.Context, rules bastion.Estate) error
	// prepare makes the seat ready for the recovery, after the fault.
	prepare(ctx context.Context) error
	// needsPreparing reports whether a call made after the fault must wait for prepare.
	needsPreparing(c bastion.Call) bool
	// admit returns an error for a call that this seat does not support.
	admit(c bastion.Call) error
	// equipNewHost is called after the team has ordered a host.
	equipNewHost(ctx context.Context) error
	// backupLocations returns the directories and buckets in which the team finds backups on the hosts.
	backupLocations() []string
	// guide returns the instructions for players.
	guide() guide
	// kit returns the settings for a player's shell.
	kit(ctx context.Context, api manual.HostAPI, by string) (operator.Kit, error)
	// exec runs a player's command.
	exec(ctx context.Context, by string, argv []string, s harness.Streams) (code int, err error)
	// close ends the team's sessions, also if the seat was never opened.
	close(ctx context.Context) error
}

// newSeat returns the team's seat, and the recovery that records the commands from there.
func newSeat(p *recoverer.Procedure, plan Plan) (seat, *manual.Recovery) {
	if plan.Layout != nil {
		recovery := manual.NewFromWorkstation(p)
		return &atWorkstation{site: p.Site, layout: plan.Layout, runbooks: plan.Runbooks, recovery: recovery}, recovery
	}
	recovery := manual.New(p)
	return atDesk{site: p.Site, recovery: recovery}, recovery
}

// atDesk is the seat of a team whose shells run on this machine.
type atDesk struct {
	site     *site.Site
	recovery *manual.Recovery
}

func (atDesk) open(context.Context, bastion.Estate) error { return nil }
func (d atDesk) prepare(ctx context.Context) error        { return d.recovery.PrepareDesk(ctx) }
func (atDesk) needsPreparing(bastion.Call) bool           { return false }
func (atDesk) admit(bastion.Call) error                   { return nil }
func (atDesk) equipNewHost(context.Context) error         { return nil }
func (atDesk) backupLocations() []string                  { return nil }
func (atDesk) close(context.Context) error                { return nil }

func (atDesk) kit(ctx context.Context, api manual.HostAPI, by string) (operator.Kit, error) {
	return api.Kit(ctx, by)
}

func (atDesk) exec(context.Context, string, []string, harness.Streams) (int, error) {
	return 0, refused("this game day has no workstation")
}
