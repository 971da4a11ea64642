package drill

import (
	"cmp"
	"context"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/tlsprobe"
)

// probeMembers tests whether the ports of the responding members serve clients without credentials, if a check needs that. It
// also fills in the storage quota in views from the member's settings, because etcd 3.5 does not report it.
func (d *drill) probeMembers(ctx context.Context, hosts []harness.Host, views []harness.MemberView) (ports []harness.PortTry) {
	for i, h := range hosts {
		config, known := site.ConfigOn(ctx, h)
		responds := views[i].Error == ""
		if !known || (!responds && !d.runsAfterStop(ctx, h)) {
			continue
		}
		if responds {
			views[i].Quota = cmp.Or(views[i].Quota, d.site.QuotaOn(h.Name(), config))
		}
		if d.runsCheck(check.CredentialsRequired{}) {
			ports = append(ports, tlsprobe.TryPorts(ctx, h, config)...)
		}
	}
	return ports
}

// runsAfterStop reports whether a recovery has stopped at a complication, and left etcd running on a host. Such an etcd may serve
// other clients although it does not answer ours, for example without TLS.
func (d *drill) runsAfterStop(ctx context.Context, h harness.Host) bool {
	state, err := h.Etcd(ctx)
	return d.stoppedAtComplication() && err == nil && state.PID != 0
}
