package faultkind

import (
	"errors"
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness"
)

// Kind is a named fault, aimed at a host.
type Kind struct {
	Name, Text string
	Needs      Precondition
	Effect     Effect
	Repair     Repair
	Fault      harness.Fault
	Hosts      []string // the hosts that Fault affects
}

// Precondition is the state that a host must be in before a fault can be injected.
type Precondition int

// The preconditions.
const (
	Present Precondition = iota
	PoweredOn
	EtcdRuns
	EtcdServes // not verified by Check; the caller must query etcd
)

// Check returns an error if a host does not meet the precondition. state and err are the results of Host.Etcd.
func (p Precondition) Check(host string, state harness.EtcdState, err error) error {
	switch {
	case errors.Is(err, harness.ErrHostOff) && p == Present:
	case err != nil:
		return err
	case p == EtcdRuns && (state.PID == 0 || state.Paused):
		return fmt.Errorf("etcd on %s: %s", host, state)
	}
	return nil
}

// Effect is the state of a member under a fault.
type Effect int

// The effects.
const (
	Slow        Effect = iota + 1 // it still votes and serves
	Unreachable                   // its peers or its clients cannot rely on it
	Down
	// Unsound means that the member may vote or serve with wrong data, or that the whole cluster needs a recovery. etcd is not
	// guaranteed to survive such a fault.
	Unsound
)

// Repair is the action that ends a fault.
type Repair int

// The repairs.
const (
	BySupervisor Repair = iota + 1 // etcd's supervisor restarts it at once
	Continue                       // SIGCONT
	Start
	PowerOn
	Heal    // see harness.Heal
	Replace // remove the member, and add a new one without data
	Runbook // no single action is enough
)
