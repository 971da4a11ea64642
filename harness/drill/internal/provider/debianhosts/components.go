package debianhosts

import (
	"context"
	"encoding/json"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// RecordComponents records the static Pods, the kubelets and the services that run.
func (p *Provider) RecordComponents(ctx context.Context, hosts []harness.Host) error {
	p.recordMissingFiles(ctx, hosts)
	p.recordUseOfAuthorityKey(ctx, hosts)
	p.returnDecryptionFiles(ctx, hosts)
	_ = p.notePods(ctx, true) // a Pod that is not listed counts as stopped, because the recovery may have stopped containerd
	return onEach(ctx, slices.Concat(hosts, p.site.Hosts.Others()), p.recordServices)
}

// podsTimeout is how long a kubelet may take to start a Pod whose manifest the last step has moved back.
const podsTimeout = 10 * time.Second

// notePods finds the running containers of static Pods, except etcd's, and records them as running or, if runs is false, as
// stopped. Before the recovery the caller passes false, so that a container counts as running only if it is seen again afterwards.
func (p *Provider) notePods(ctx context.Context, runs bool) error {
	return onEach(ctx, p.site.Hosts.WithOthers(), func(ctx context.Context, h harness.Host) error {
		if !p.layoutOf(h.Name()).HasKubelet() || site.IsOff(ctx, h) {
			return nil
		}
		ctx, cancel := context.WithTimeout(ctx, podsTimeout)
		defer cancel()
		return wait.UntilOr(ctx, 4*wait.Often, "crictl on "+h.Name()+" lists the static Pods", func(ctx context.Context) (bool, string, error) {
			out, err := h.Run(ctx, p.crictl()+" ps --output json")
			if err != nil || out.ExitCode != 0 {
				return false, out.Stderr, err
			}
			names, err := containerNames(out.Stdout)
			if err != nil {
				return false, err.Error(), nil
			}
			if p.wouldRunKubeVIP(ctx, h) {
				names = append(names, layout.KubeVIP)
			}
			for _, name := range names {
				p.site.Recorder.SetHostComponent(name, h.Name(), runs)
			}
			ev := p.site.Recorder.Evidence()
			for name, host := range ev.ComponentHosts {
				if runs && host == h.Name() && !ev.Components[name] {
					return false, name + " is not running", nil
				}
			}
			return true, "", nil
		})
	})
}

// wouldRunKubeVIP reports whether the drill's load balancer replaces kube-vip, and a host has a manifest for it.
func (p *Provider) wouldRunKubeVIP(ctx context.Context, h harness.Host) bool {
	if e := p.layout.Endpoint(); e == nil || !e.OnlyWhileReady {
		return false
	}
	return runBash(ctx, h, fmt.Sprintf("grep -qs '^[^#]*image.*%s' %s/*", layout.KubeVIP, path.Dir(harness.ManifestPath))) == nil
}

// crictl returns the command with which the drill lists containers. A simulated kubelet answers even if the host lacks crictl.
func (p *Provider) crictl() string {
	if p.layout.Kubernetes != nil {
		return "crictl"
	}
	return realhost.Program + " agent crictl"
}

// containerNames returns the names in the JSON of crictl ps, except those of etcd's containers.
func containerNames(printed string) (names []string, err error) {
	var list struct {
		Containers []struct{ Metadata struct{ Name string } }
	}
	if err := json.Unmarshal([]byte(printed), &list); err != nil {
		return nil, fmt.Errorf("read the output of crictl ps: %w", err)
	}
	for _, c := range list.Containers {
		if !strings.Contains(c.Metadata.Name, "etcd") {
			names = append(names, c.Metadata.Name)
		}
	}
	return names, nil
}
