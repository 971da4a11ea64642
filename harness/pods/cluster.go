package pods

import (
	"context"
	"errors"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	_ "k8s.io/client-go/plugin/pkg/client/auth" // logins as kubectl has them
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/secretpath"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// cluster is a client for one namespace of a reachable Kubernetes cluster.
type cluster struct {
	config    *rest.Config
	api       *api
	namespace string
	// inside is true if firedrill runs in a pod of this cluster, and can reach other pods directly.
	inside bool
}

// answerLimit is the timeout of the initial request for the cluster's version.
const answerLimit = 15 * time.Second

// connect returns the cluster that kubectl would use with these options.
func connect(ctx context.Context, o Options) (*cluster, error) {
	if err := secretpath.Check("kubeconfig", o.Kubeconfig); err != nil {
		return nil, fmt.Errorf("find a Kubernetes cluster: %w", err)
	}
	rules := clientcmd.NewDefaultClientConfigLoadingRules()
	rules.ExplicitPath = o.Kubeconfig
	overrides := &clientcmd.ConfigOverrides{CurrentContext: o.Context}
	overrides.Context.Namespace = o.Namespace
	chosen := clientcmd.NewNonInteractiveDeferredLoadingClientConfig(rules, overrides)
	config, err := chosen.ClientConfig()
	if clientcmd.IsEmptyConfig(err) {
		return nil, hint.Add(errors.New("find a Kubernetes cluster: there is no kubeconfig, and firedrill is not running in a pod"),
			"set KUBECONFIG, or pass --kubeconfig")
	}
	if err != nil {
		return nil, hint.Add(fmt.Errorf("find a Kubernetes cluster: %w", err),
			"list the contexts with kubectl config get-contexts, and choose one with --kubeconfig and --context")
	}
	c := &cluster{config: config, inside: config.BearerTokenFile == serviceAccountToken}
	if c.namespace, _, err = chosen.Namespace(); err != nil {
		return nil, fmt.Errorf("find the namespace for a drill: %w", err)
	}
	config.WarningHandler = rest.NoWarnings{}
	if c.api, err = newAPI(*config); err != nil {
		return nil, fmt.Errorf("cannot use the Kubernetes cluster at %s: %w", config.Host, err)
	}
	ctx, cancel := context.WithTimeout(ctx, answerLimit)
	defer cancel()
	if err := c.api.core.Get().AbsPath("/version").Do(ctx).Error(); err != nil {
		return nil, hint.Add(fmt.Errorf("cannot reach the Kubernetes cluster at %s: %w", config.Host, err),
			"check that kubectl version works, or choose another cluster with --kubeconfig and --context")
	}
	return c, nil
}

// serviceAccountToken is where a pod has the token of its service account.
const serviceAccountToken = "/var/run/secrets/kubernetes.io/serviceaccount/token"

// explain adds a hint to an error of the API server's.
func (c *cluster) explain(err error) error {
	switch {
	case apierrors.IsForbidden(err):
		return hint.Add(err, "run firedrill manifest service-account to print the permissions that drills require in the namespace %s", c.namespace)
	case apierrors.IsNotFound(err):
		return hint.Add(err, "check that the namespace %s is correct, or choose another with --namespace", c.namespace)
	}
	return err
}
