package recoverer

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/observe"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// errCut cancels a step that the drill deliberately interrupts.
var errCut = errors.New("the step is interrupted")

func interrupts(step harness.Step) bool {
	_, is := step.Do.(harness.Interrupted)
	return is
}

// bootTimeout is how long members get to come up after a power failure. Without a quorum they never do.
const bootTimeout = 5 * time.Second

// AwaitRebooted waits after a power failure until members serve again, and records when the second run begins. No operator
// is back at the keyboard before etcd has started, so a second run must not fail for that reason.
func (p *Procedure) AwaitRebooted(ctx context.Context) {
	if p.Interruption.Power {
		ctx, cancel := context.WithTimeout(ctx, p.Site.Limit(bootTimeout))
		defer cancel()
		_ = wait.Until(ctx, wait.Often, "every member that should be running serves requests", func(ctx context.Context) (bool, string) {
			hosts := slices.DeleteFunc(p.Site.Hosts.Present(), func(h harness.Host) bool {
				state, err := h.Etcd(ctx)
				return err != nil || !state.Manifest
			})
			return !slices.ContainsFunc(observe.Members(ctx, p.Site.Hosts.Client().Targets(hosts...)), func(v harness.MemberView) bool { return !v.Serves }), ""
		})
	}
	p.Interruption.Again = p.Recorder.Now()
}
