package drill

import (
	"context"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/toolcalls"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
)

func (p *plan) nodesEtcdVersion() string {
	if p.layout == nil {
		return ""
	}
	return p.layout.EtcdVersion
}

// versionTimeout bounds the queries for etcd's version and the calls of its tools.
const versionTimeout = 20 * time.Second

// recordVersionedCalls records the calls of etcd's tools so far, if the drill runs another etcd than the user's nodes.
func (d *drill) recordVersionedCalls(ctx context.Context) error {
	if ev := d.recorder.Evidence(); !ev.RanOtherEtcd() {
		return nil
	}

	workstation, err := d.site.Provider.Workstation(ctx)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, d.site.Limit(versionTimeout))
	defer cancel()
	d.recorder.SetVersionedCalls(toolcalls.Read(ctx, append([]harness.Host{workstation}, d.site.Hosts.WithOthers()...)))
	return nil
}

// refusedNodesFlag reports whether the cluster failed to start because the drill's etcd version differs from that of the user's
// nodes, and does not support one of their flags. It also records the binary's version, because no member was running to report
// it. ctx may have ended.
func (d *drill) refusedNodesFlag(ctx context.Context) bool {
	ev := d.recorder.Evidence()
	if ev.NodesEtcdVersion == "" || ev.RefusedFlag() == "" || d.recorder.Marked(harness.Booted) {
		return false
	}

	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), versionTimeout)
	defer cancel()
	out, _ := d.site.Hosts.Present()[0].Run(ctx, realhost.PrintEtcdVersion) // on failure the result is false, so the caller reports its original error
	d.recorder.SetSteadyState(strings.TrimSpace(out.Stdout), nil, nil)
	ev = d.recorder.Evidence()
	return ev.RanOtherEtcd()
}
