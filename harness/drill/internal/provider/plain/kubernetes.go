package plain

import (
	"context"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/kube/kubernetes"
)

// ControlPlane returns the provider itself.
func (p *Provider) ControlPlane() site.ControlPlane { return p }

// StartKubernetes starts a control plane on this machine, which a recovery can stop and start through the site.
func (p *Provider) StartKubernetes(ctx context.Context, c kubernetes.Config) (site.Observers, error) {
	k, err := kubernetes.Start(ctx, c)
	if err != nil {
		return nil, err
	}
	p.site.SetKubernetes(k)
	return k, nil
}

// AwaitKubelets returns at once, because the agent's kubelet acts at once.
func (*Provider) AwaitKubelets(context.Context, []harness.Host) {}

// AwaitNodes returns nil.
func (*Provider) AwaitNodes(context.Context, []harness.Host) *harness.NodesView { return nil }
