package drill

import (
	"context"
	"errors"
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/optional"
)

// guardedRuntime wraps the runtime of a drill that starts from the user's snapshot. It isolates the hosts from other users of
// this machine if possible, and warns otherwise. It does not fail in that case, to stay compatible with earlier releases.
type guardedRuntime struct {
	runtime harness.Runtime
	plan    *plan
	warn    func(text string)
}

// guard wraps rt with the isolation that a user's snapshot or invited players require.
func (d *drill) guard(rt harness.Runtime) harness.Runtime {
	warn := d.opts.Warn
	if warn == nil {
		warn = func(text string) { d.recorder.Say(harness.WarningEvent, "", "%s", text) }
	}
	if d.opts.hasUserData() {
		rt = guardedRuntime{runtime: rt, plan: &d.plan, warn: warn}
	}
	if g := d.opts.GameDay; g != nil && len(g.Invited) > 0 {
		rt = guestRuntime{runtime: rt, warn: warn}
	}
	return rt
}

func (g guardedRuntime) Name() string { return g.runtime.Name() }

// Build prepares a harness.Rack without starting hosts, so any warning appears before the data is exposed.
func (g guardedRuntime) Build(ctx context.Context, drill string) (harness.Rack, error) {
	if g.plan.requiresCertificates() {
		return g.runtime.Build(ctx, drill)
	}

	if g.plan.recoversFromThisMachine() {
		reason := errors.New("the runbook runs on this machine, and may connect to any address of the hosts")
		g.report(hint.Add(reason, "pass --cluster to run the runbook in system containers"))
		return g.runtime.Build(ctx, drill)
	}

	private, ok := g.runtime.(optional.PrivateRuntime)
	if !ok {
		reason := fmt.Errorf("the hosts of the %s runtime have no private network, and etcd accepts clients without a certificate", g.Name())
		g.report(hint.Add(reason, "use --runtime container, or check the snapshot with firedrill rehearse"))
		return g.runtime.Build(ctx, drill)
	}

	rack, err := private.BuildPrivate(ctx, drill)
	if err != nil {
		return nil, err
	}
	if reason := rack.Exposure(ctx); reason != nil && ctx.Err() == nil {
		g.report(reason)
	}
	return rack, nil
}

// report warns that the data is exposed for this reason. The reason's hint names the safe alternative.
func (g guardedRuntime) report(reason error) {
	who := "other users of this machine"
	if g.Name() == "kubernetes" {
		who = "other Pods and other users of this machine"
	}
	g.warn(fmt.Sprintf("%s can read and change the data of --preload-from while the hosts run, because %v", who, reason))
}
