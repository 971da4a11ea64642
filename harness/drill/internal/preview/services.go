package preview

import (
	"context"
	"path"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// summarizeServices lists the systemd units other than etcd's: those that run, those that are replaced by stubs, and those that
// are not started.
func (r *review) summarizeServices(ctx context.Context) {
	var running, standIns, idle, unknown []string
	var services []layout.Service
	for _, m := range r.cluster.Hosts() {
		for _, s := range m.Services {
			if m.System.Patroni != "" && slices.ContainsFunc(m.PatroniNodes(), func(p layout.PatroniNode) bool { return p.Unit == s.Unit }) {
				running = append(running, s.Unit+", with a test database")
			} else {
				services = append(services, s)
			}
		}
		for _, unit := range m.Idle {
			if !slices.Contains(m.Prerequisites, unit) {
				idle = append(idle, unit)
			}
		}
		for _, unit := range m.Prerequisites {
			standIns = append(standIns, unit+", if it keeps etcd from starting")
		}
		for _, unit := range m.StandIns {
			standIns = append(standIns, unit+", because the hosts run no containers")
		}
	}
	known := r.knownPrograms()
	for _, s := range services {
		if s.Program != "" && !known[s.Program] && (r.images.Host.Built || !r.dockerfileNames(path.Base(s.Program))) {
			unknown = append(unknown, s.Program)
		}
	}
	absent := r.absentFromImage(ctx, unknown)
	for _, s := range services {
		switch {
		case s.Program == "":
			standIns = append(standIns, s.Unit+", unless the hosts' image has this unit")
		case slices.Contains(absent, s.Program):
			standIns = append(standIns, s.Unit+", because the hosts lack "+s.Program)
		default:
			running = append(running, s.Unit)
		}
	}
	r.summarize("also running", slices.Compact(slices.Sorted(slices.Values(running)))...)
	r.summarize("stubs", slices.Compact(slices.Sorted(slices.Values(standIns)))...)
	r.summarize("not started", slices.Compact(slices.Sorted(slices.Values(idle)))...)
}
