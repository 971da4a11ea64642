package cli

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/option"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/usage"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// addLimits adds the flags that make a drill's verdict stricter.
func (o *drillFlags) addLimits(c *cobra.Command) {
	f := c.Flags()
	durationVar(f, &o.rto, "rto", 0, "recovery time objective: fail the drill if service is down for longer than this `time`, such as 2m")
	f.BoolVar(&o.drill.Strict, "strict", false, "fail the drill if a hazard (a known weakness of the procedure) is present, unless it is accepted; a plan is strict by default")
	f.StringArrayVar(&o.drill.AcceptedHazards, planfile.AcceptHazard, nil,
		"let a strict drill pass despite this `hazard`, such as backups-spread; may be repeated")
	usage.Complete(c, planfile.AcceptHazard, hazardNames()...)
}

func (o *drillFlags) validateLimits() error {
	if o.rto <= 0 && o.hosts.flags.Changed("rto") {
		err := fmt.Errorf("--rto must be positive, got %s", o.rto)
		return option.Refuse(hint.Add(err, "a pause of up to %s is not counted as an outage", harness.GapThreshold), "rto")
	}
	for _, name := range o.drill.AcceptedHazards {
		if err := validateHazard(name); err != nil {
			return fmt.Errorf("--%s: %w", planfile.AcceptHazard, err)
		}
	}
	return nil
}

// withRTO adds the check for --rto to the scenario, if the flag is set.
func (o *drillFlags) withRTO(sc harness.Scenario) harness.Scenario {
	if o.rto == 0 {
		return sc
	}
	return sc.Changed(func(sc *harness.Scenario) {
		sc.Promises = append(slices.Clone(sc.Promises), check.OutageWithinLimit{Limit: o.rto, WithoutOwnTime: true})
	})
}
