//go:build linux

package systemd

import (
	"context"

	"github.com/etcd-firedrill/firedrill/harness"
)

// UnitState describes a unit on which an etcd in a container depends.
type UnitState struct {
	Name     string
	Active   string // its ActiveState
	Busy     bool   // it is active, or becomes so without an operator
	Oneshot  bool   // its command is meant to exit
	Exited   bool   // it is active, and its command has exited
	Restarts int
	// Problem says why it would not start after a reboot as it does now, "" if it would.
	Problem     string
	ProblemKind harness.ProblemKind
}

func (s UnitState) String() string { return s.Name + " is " + s.Active }

// Show asks systemd for a unit.
func Show(ctx context.Context, name string) (UnitState, error) {
	u, err := showUnit(ctx, name)
	if err != nil {
		return UnitState{}, err
	}
	s := UnitState{
		Name: name, Active: u["ActiveState"], Busy: !u.idle(), Restarts: u.number("NRestarts"),
		Oneshot: u["Type"] == "oneshot", Exited: u["SubState"] == "exited",
	}
	s.ProblemKind, s.Problem = u.problem()
	return s, nil
}

// Start starts a unit, also if it has reached its start limit, and does not wait for it.
func Start(ctx context.Context, name string) error {
	_, _ = run(ctx, systemctl, "reset-failed", "--", name) // it fails if the unit is not loaded
	_, err := run(ctx, systemctl, "start", "--no-block", "--", name)
	return err
}

// Stop stops a unit, and waits until it has stopped.
func Stop(ctx context.Context, name string) error {
	_, err := run(ctx, systemctl, "stop", "--", name)
	return err
}
