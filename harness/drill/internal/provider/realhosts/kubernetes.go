package realhosts

import (
	"context"
	"errors"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/kubernetes"
)

// StartKubernetes fails, because a drill with Kubernetes has the provider of package realnodes.
func (*Provider) StartKubernetes(context.Context, kubernetes.Config) (site.Observers, error) {
	return nil, errors.ErrUnsupported
}

// AwaitKubelets returns at once, because the agent's kubelet acts at once.
func (*Provider) AwaitKubelets(context.Context, []harness.Host) {}

// AwaitNodes returns nil.
func (*Provider) AwaitNodes(context.Context, []harness.Host) *harness.NodesView { return nil }
