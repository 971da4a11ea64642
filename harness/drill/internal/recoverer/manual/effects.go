package manual

import (
	"context"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/effects"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
)

// trackEffects is called before a step runs. end records its effects, if it ran.
func (r *Recovery) trackEffects(ctx context.Context, step harness.StepRecord, kind realstep.Kind) (end func(ran bool)) {
	isTask := step.Kind == harness.StepTask
	if step.Kind == harness.StepBlock || (isTask && step.Looks) { // the commands of a block are steps of their own
		return func(bool) {}
	}
	return r.effects.Begin(ctx, effects.Step{Record: step, AnyHost: isTask, Background: kind == realstep.SSH})
}
