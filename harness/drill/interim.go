package drill

import (
	"context"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/tlsprobe"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/livecluster"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/observe"
)

// interimEvidence returns a copy of the evidence with the current state of the cluster, so that a team can check its goals
// during the recovery. It only reads, and stores nothing. The copy has no operation log and no unused spare hosts.
func (d *drill) interimEvidence(ctx context.Context, unused []string) harness.Evidence {
	ev := d.recorder.Evidence()

	announced := ev.Procedure.Announced
	running := d.site.Hosts.Running(ctx)
	hosts := slices.DeleteFunc(d.living(ctx), func(h harness.Host) bool {
		hasNoClients := len(announced) > 0 && !slices.Contains(announced, h.Name())
		abandoned := hasNoClients && !slices.Contains(running, h.Name())
		return abandoned || slices.Contains(unused, h.Name())
	})

	client := d.site.Hosts.Client()
	ev.Hosts = livecluster.Names(hosts)
	ev.After = client.Look(ctx, hosts)
	ev.Site = d.site.WithListedMembers(ctx, d.site.HostEvidence(ctx), ev.After)
	if d.runsCheck(check.CertificatesValid{}) {
		limited, cancel := context.WithTimeout(ctx, handshakeTimeout)
		defer cancel()
		ev.CertificatesAfter = tlsprobe.NeededCertificates(limited, d.site, hosts)
	}

	var servers []observe.Target
	for i, target := range client.Targets(hosts...) {
		if ev.After[i].Serves {
			servers = append(servers, target)
		}
	}
	if len(servers) == 0 {
		return ev
	}

	// After an error the evidence is missing, so its checks are inconclusive.
	if found, err := observe.Verify(ctx, servers[0], servers, ev.TrafficPrefix, discardKeys{}); err == nil {
		ev.Hashes = found.Hashes
		ev.DatasetAfter = d.bootstrap.Kept(found.Dataset)
	}
	if auth, err := observe.Auth(ctx, servers[0]); err == nil {
		ev.Settings.After = d.readSettings(ctx, hosts, ev.After, auth)
	}
	return ev
}

// discardKeys is an observe.Sink that keeps nothing.
type discardKeys struct{}

func (discardKeys) Add(harness.KeyState) error { return nil }
