package drill

import (
	"context"
	"errors"
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/optional"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// exposed returns the refusal of a drill that cannot protect the user's snapshot. The reason's hint names the safe alternative.
func exposed(reason error) error {
	return hint.ForOptions(fmt.Errorf("other users could read the data of --preload-from, because %w", reason), "preload-from")
}

// checkExposure returns an error if the plan would expose the user's snapshot on any runtime.
func (p *plan) checkExposure(o Options) error {
	switch {
	case !o.hasUserData():
	case o.Kubernetes:
		return hint.ForOptions(hint.Add(errors.New("a drill's Kubernetes cannot start from a snapshot, because it would act on its objects and call its webhooks"),
			"to check a snapshot, run firedrill rehearse --kubernetes"), "preload-from", "kubernetes")
	case p.recoversFromThisMachine():
		return exposed(hint.Add(errors.New("the recovery runs on this machine, and needs open ports"), "pass --cluster to run it in system containers"))
	}
	return nil
}

// needsPrivateRack reports whether only the hosts' network can protect the user's snapshot.
func (p *plan) needsPrivateRack(o Options) bool { return o.hasUserData() && !p.requiresCertificates() }

// checkRuntimeProtects returns an error if the drill needs a private rack, and the runtime has none.
func (p *plan) checkRuntimeProtects(rt harness.Runtime, o Options) error {
	if _, ok := rt.(optional.PrivateRuntime); ok || !p.needsPrivateRack(o) {
		return nil
	}
	reason := fmt.Errorf("the hosts of the %s runtime have no private network, and etcd accepts clients without a certificate", rt.Name())
	return &unsuitedError{scenario: p.scenario.Name, reason: exposed(hint.Add(reason, "use --runtime container, or check the snapshot with firedrill rehearse"))}
}

// guard wraps rt with the isolation that a user's snapshot or invited players require.
func (d *drill) guard(rt harness.Runtime) harness.Runtime {
	if d.opts.hasUserData() {
		rt = guardedRuntime{runtime: rt, private: d.plan.needsPrivateRack(d.opts), erases: d.opts.protectsData()}
	}
	if g := d.opts.GameDay; g != nil && len(g.Invited) > 0 {
		warn := d.opts.Warn
		if warn == nil {
			warn = func(text string) { d.recorder.Say(harness.WarningEvent, "", "%s", text) }
		}
		rt = guestRuntime{runtime: rt, warn: warn}
	}
	return rt
}

// guardedRuntime wraps the runtime of a drill that starts from the user's snapshot.
type guardedRuntime struct {
	runtime harness.Runtime
	private bool // the runtime is an optional.PrivateRuntime, and must build a private rack
	erases  bool // the hosts must not keep the data if firedrill dies
}

func (g guardedRuntime) Name() string { return g.runtime.Name() }

// Build prepares a harness.Rack without hosts, and fails if that cannot protect the data.
func (g guardedRuntime) Build(ctx context.Context, drill string) (rack harness.Rack, err error) {
	if g.private {
		rack, err = g.runtime.(optional.PrivateRuntime).BuildPrivate(ctx, drill)
	} else {
		rack, err = g.runtime.Build(ctx, drill)
	}
	if err != nil {
		return nil, err
	}
	if err := g.protect(ctx, rack); err != nil {
		closing, cancel := context.WithTimeout(context.WithoutCancel(ctx), hostsDeadline)
		defer cancel()
		return nil, errors.Join(err, rack.Close(closing, false))
	}
	return rack, nil
}

func (g guardedRuntime) protect(ctx context.Context, rack harness.Rack) error {
	if g.private {
		reason := rack.(optional.PrivateRack).Exposure(ctx)
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		if reason != nil {
			return exposed(reason)
		}
	}
	if g.erases {
		return optional.EraseIfAbandoned(rack)
	}
	return nil
}
