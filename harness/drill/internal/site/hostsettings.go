package site

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/parallel"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcdfiles"
	"github.com/etcd-firedrill/firedrill/harness/internal/settings"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

// HostSettings returns, by host, how real hosts protect their etcd. It leaves out other hosts, and those that do not tell.
func (c *Cluster) HostSettings(ctx context.Context, hosts []harness.Host) map[string]harness.HostSettings {
	ctx, cancel := context.WithTimeout(ctx, lookLimit)
	defer cancel()
	byHost := map[string]harness.HostSettings{}
	for i, s := range parallel.Map(hosts, func(h harness.Host) *harness.HostSettings { return c.settingsOfHost(ctx, h) }) {
		if s != nil {
			byHost[hosts[i].Name()] = *s
		}
	}
	return byHost
}

func (c *Cluster) settingsOfHost(ctx context.Context, h harness.Host) *harness.HostSettings {
	m, isReal := c.Member(h.Name())
	inspector, ok := h.(etcdfiles.Inspector)
	if !isReal || !ok {
		return nil
	}
	state, err := inspector.Inspect(ctx, c.FilesOf(h.Name()))
	if err != nil {
		return nil
	}
	out, err := h.Run(ctx, "systemctl show --all --property="+settings.UnitProperties+" -- "+words.Quote(cmp.Or(m.Unit, kubeletUnit)))
	if err != nil || out.ExitCode != 0 {
		return nil
	}
	prefix := "unit:"
	if m.Unit == "" {
		prefix = "kubelet:"
	}
	s := &harness.HostSettings{Supervision: settings.OfUnit(prefix, strings.Split(strings.TrimSpace(out.Stdout), "\n"))}
	if state.RestartPolicy != "" {
		s.Supervision = append(s.Supervision, settings.OfPod(state.RestartPolicy, state.HasLivenessProbe)...)
	}
	if c.HasKubeletStandIn(h.Name()) { // with a static Pod, manifests-sound asks whether the kubelet is enabled
		s.Supervision = append(s.Supervision, settings.KubeletState+"="+state.Units[kubeletUnit])
	}
	for _, path := range slices.Sorted(maps.Keys(state.Files)) {
		if f := state.Files[path]; f.Identity != "" && (f.Object == harness.ObjectKey || f.Object == harness.ObjectData) {
			s.Files = append(s.Files, f.FileAccess)
		}
	}
	return s
}
