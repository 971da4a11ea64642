package player

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/chaos/schedule"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/keyring"
)

// repairAll plays the events that return the cluster to health (Model.Ending), and then the events in more. It always repairs
// every fault. Once an event has stalled or etcd keeps exiting, it stops changing members, because replacing one would hide the
// problem from the checks.
func (p *player) repairAll(ctx context.Context, more []harness.ScheduleEvent) (harness.ProcedureRecord, error) {
	p.site.Recorder.Say(harness.DrillEvent, "", "the schedule has ended: repairing all faults")
	ending := harness.ProcedureRecord{Completed: true}
	for _, e := range slices.Concat(p.model.Ending(), more) {
		if e.Kind != schedule.Repair && (!ending.Completed || p.health.crashLoop() != nil) {
			break
		}
		outcomes, err := p.playTogether(ctx, e)
		if err != nil {
			return ending, err
		}
		if outcomes[0].stalled() && ending.Completed {
			ending = unfinished(outcomes[0], p.steps)
		}
	}
	if loop := p.health.crashLoop(); loop != nil {
		return harness.ProcedureRecord{Failed: loop.Error()}, nil
	}
	if !ending.Completed {
		return ending, nil
	}
	return ending, p.onHost(ctx, func(ctx context.Context) error { return p.site.Hosts.Everywhere(ctx, p.site.Provider.StartServices) })
}

// refusals are the errors with which etcd rejects an unsafe membership change.
var refusals = []error{rpctypes.ErrUnhealthy, rpctypes.ErrMemberNotEnoughStarted, rpctypes.ErrMemberLearnerNotReady, rpctypes.ErrTooManyLearners}

// unfinished returns the record of an ending that stalled at this step.
func unfinished(o outcome, step int) harness.ProcedureRecord {
	text := fmt.Sprintf("after the schedule, %s did not finish: %v", o.event, o.err)
	if keyring.Denied(o.err) || slices.ContainsFunc(refusals, func(refusal error) bool { return errors.Is(o.err, refusal) }) {
		return harness.ProcedureRecord{Refused: text}
	}
	return harness.ProcedureRecord{
		Failed:  text,
		Failure: &harness.StepFailure{Step: step, Host: o.event.Host, Command: o.event.String(), ExitCode: 1, Output: o.err.Error()},
	}
}
