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
		return errors.New("nobody does anything that could be interrupted")
	case p.kind.gameDay:
		return errors.New("people recover it, and only a procedure or a runbook can be interrupted")
	}

	p.interruption = &harness.InterruptionRecord{Step: at.Step, After: at.After, Power: at.Power}
	if p.kind.manual {
		return nil
	}

	if at.Step > len(p.steps) {
		return fmt.Errorf("it cannot be interrupted at step %d, because it has %d", at.Step, len(p.steps))
	}
	step := p.steps[at.Step-1]
	if _, is := step.Do.(harness.Script); !is && at.After > 0 {
		return fmt.Errorf("step %d (%s) runs no command on a host that could be stopped in the middle", at.Step, step.Name)
	}
	if step.On.IsZero() && at.Power {
		return fmt.Errorf("step %d (%s) works on no host that could lose its power", at.Step, step.Name)
	}

	p.interruption.Name = step.Name
	p.steps = at.Steps(p.steps)
	return nil
}
