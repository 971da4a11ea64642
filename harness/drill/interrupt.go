package drill

import (
	"errors"
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness"
)

// addInterruption adds an interruption to the steps. A runbook is interrupted while it runs: see package manual.
func (p *plan) addInterruption(o Options) error {
	at := o.Interrupt
	switch {
	case at.Step == 0:
		return nil
	case len(p.steps) == 0:
		return errors.New("the scenario has no recovery steps to interrupt")
	case p.kind.gameDay:
		return errors.New("only a procedure or a runbook can be interrupted, not a team's recovery")
	}

	p.interruption = &harness.InterruptionRecord{Step: at.Step, After: at.After, Power: at.Power}
	if p.kind.manual {
		return nil
	}

	if at.Step > len(p.steps) {
		return fmt.Errorf("the procedure cannot be interrupted at step %d, because its last step is %d", at.Step, len(p.steps))
	}
	step := p.steps[at.Step-1]
	if _, is := step.Do.(harness.Script); !is && at.After > 0 {
		return fmt.Errorf("step %d (%s) cannot be interrupted midway, because it does not run a command on a host", at.Step, step.Name)
	}
	if step.On.IsZero() && at.Power {
		return fmt.Errorf("step %d (%s) cannot be interrupted by a power failure, because it does not run on a host", at.Step, step.Name)
	}

	p.interruption.Name = step.Name
	p.steps = at.Steps(p.steps)
	return nil
}
