package debianhosts

import (
	"context"
	"errors"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/kube/kubernetes"
)

// Nodes holds the operations that depend on whether the hosts are Kubernetes nodes.
type Nodes interface {
	site.ControlPlane
	// SetUp completes the setup of a host after etcd's certificates are installed.
	SetUp(context.Context, harness.Host) error
	// SetUpEmpty completes the setup of a host that has no configuration, and that the recovery must join to the cluster.
	SetUpEmpty(context.Context, harness.Host) error
	// Journal returns the last lines that a host's kubelet has logged for etcd.
	Journal(ctx context.Context, h harness.Host, lines int) string
}

// ControlPlane returns the nodes' Kubernetes control plane.
func (p *Provider) ControlPlane() site.ControlPlane { return p.nodes }

// imitated implements Nodes for hosts that have no kubelet, or the agent's simulated kubelet, which never needs waiting for.
type imitated struct{}

func (imitated) SetUp(context.Context, harness.Host) error                     { return nil }
func (imitated) SetUpEmpty(context.Context, harness.Host) error                { return nil }
func (imitated) Journal(context.Context, harness.Host, int) string             { return "" }
func (imitated) AwaitKubelets(context.Context, []harness.Host)                 {}
func (imitated) AwaitNodes(context.Context, []harness.Host) *harness.NodesView { return nil }

func (imitated) StartKubernetes(context.Context, kubernetes.Config) (site.Observers, error) {
	return nil, errors.ErrUnsupported
}
