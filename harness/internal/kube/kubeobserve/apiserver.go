package kubeobserve

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/etcd-firedrill/firedrill/harness/internal/kube/programs"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// requestTimeout bounds a request that a healthy API server answers at once.
const requestTimeout = 5 * time.Second

// APIServer is a client of one API server. Its error messages have no subject ("is not ready"), so that the caller can prepend
// one.
type APIServer struct {
	config  *rest.Config
	http    *http.Client
	objects dynamic.Interface
}

// NewAPIServer returns a client, which the caller must close.
func NewAPIServer(config *rest.Config) (_ *APIServer, err error) {
	config = rest.CopyConfig(config)
	config.Timeout = requestTimeout
	s := &APIServer{config: config}
	if s.http, err = rest.HTTPClientFor(config); err != nil {
		return nil, err
	}
	s.objects, err = dynamic.NewForConfigAndClient(config, s.http)
	return s, err
}

// Close closes the connections.
func (s *APIServer) Close() { utilnet.CloseIdleConnectionsFor(s.http.Transport) }

var failedCheck = lazyregexp.New(`(?m)^\[-\](\S+) failed`)

func (s *APIServer) get(ctx context.Context, path string) (status int, body []byte, err error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, s.config.Host+path, nil)
	if err != nil {
		return 0, nil, err
	}
	response, err := s.http.Do(request)
	if err != nil {
		return 0, nil, fmt.Errorf("does not respond: %w", errors.Unwrap(err))
	}
	defer response.Body.Close()
	body, err = io.ReadAll(io.LimitReader(response.Body, 1<<16))
	return response.StatusCode, body, err
}

// SharesKeysWith returns an error unless both verify the tokens of service accounts with the same keys.
func (s *APIServer) SharesKeysWith(ctx context.Context, other *APIServer) error {
	const keys = "/openid/v1/jwks"
	_, ours, err := s.get(ctx, keys)
	if err != nil {
		return err
	}
	_, theirs, err := other.get(ctx, keys)
	if err == nil && !bytes.Equal(ours, theirs) {
		return errors.New("has a different sa.pub from the first node, so it refuses the tokens of service accounts")
	}
	return err
}

// Ready returns an error unless /readyz succeeds.
func (s *APIServer) Ready(ctx context.Context) error {
	status, body, err := s.get(ctx, "/readyz")
	if err != nil || status == http.StatusOK {
		return err
	}
	if failed := failedCheck.FindSubmatch(body); failed != nil {
		return fmt.Errorf("is not ready: its check %s fails", failed[1])
	}
	return fmt.Errorf("is not ready: %s", http.StatusText(status))
}

// WritesTo returns an error unless a new object arrives below a prefix of this etcd.
func (s *APIServer) WritesTo(ctx context.Context, etcd clientv3.KV, prefix string) error {
	object := &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "v1", "kind": "ConfigMap", "metadata": map[string]any{"generateName": "firedrill-write-"},
	}}
	object, err := s.objects.Resource(kindOf("configmap").resource).Namespace(helperNamespace).Create(ctx, object, metav1.CreateOptions{})
	if err != nil {
		return fmt.Errorf("cannot write: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	found, err := etcd.Get(ctx, path.Join(prefix, "configmaps", helperNamespace, object.GetName()), clientv3.WithCountOnly())
	if err != nil {
		return fmt.Errorf("accepted a write, but the recovered etcd cannot be read: %w", err)
	}
	if found.Count == 0 {
		return fmt.Errorf("does not write to %s in the recovered etcd", prefix)
	}
	return nil
}

// NodeReady returns an error unless a node is Ready, and its kubelet has renewed its Lease since a moment. The condition
// alone may come from a backup.
func (s *APIServer) NodeReady(ctx context.Context, name string, since time.Time) error {
	node, err := s.objects.Resource(nodes).Get(ctx, name, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		return errors.New("is not registered")
	} else if err != nil {
		return fmt.Errorf("cannot be read: %w", err)
	}
	lease, err := s.objects.Resource(kindOf("lease").resource).Namespace("kube-node-lease").Get(ctx, name, metav1.GetOptions{})
	if err != nil {
		return fmt.Errorf("has no Lease: %w", err)
	}
	text, _, _ := unstructured.NestedString(lease.Object, "spec", "renewTime")
	if renewed, err := time.Parse(time.RFC3339, text); err != nil || renewed.Before(since) {
		return errors.New("gets no heartbeat from its kubelet")
	}
	conditions, _, _ := unstructured.NestedSlice(node.Object, "status", "conditions")
	for _, one := range conditions {
		switch c, _ := one.(map[string]any); {
		case c["type"] == "Ready" && c["status"] == "True":
			return nil
		case c["type"] == "Ready":
			return fmt.Errorf("is not Ready: %v", c["message"])
		}
	}
	return errors.New("has no status")
}

// ContainerReady returns an error unless a container of a Pod in kube-system has passed its probes. Otherwise its kubelet
// kills it some minutes later.
func (s *APIServer) ContainerReady(ctx context.Context, pod, id string) error {
	object, err := s.objects.Resource(kindOf("pod").resource).Namespace("kube-system").Get(ctx, pod, metav1.GetOptions{})
	if err != nil {
		return fmt.Errorf("does not report its Pod %s: %w", pod, err)
	}
	statuses, _, _ := unstructured.NestedSlice(object.Object, "status", "containerStatuses")
	for _, one := range statuses {
		if c, _ := one.(map[string]any); c["ready"] == true && c["containerID"] == "containerd://"+id {
			return nil
		}
	}
	return fmt.Errorf("has the Pod %s, which does not pass its probes", pod)
}

// Schedules creates a Deployment unless it exists, and returns an error until its pod has a node.
func (s *APIServer) Schedules(ctx context.Context, name string) error {
	object := deployment(name, 1)
	everywhere := []any{map[string]any{"operator": "Exists"}}
	if err := unstructured.SetNestedSlice(object.Object, everywhere, "spec", "template", "spec", "tolerations"); err != nil {
		return err
	}
	if err := unstructured.SetNestedField(object.Object, int64(0), "spec", "template", "spec", "terminationGracePeriodSeconds"); err != nil {
		return err
	}
	_, err := s.objects.Resource(kindOf("deployment").resource).Namespace(helperNamespace).Create(ctx, object, metav1.CreateOptions{})
	if err != nil && !apierrors.IsAlreadyExists(err) {
		return fmt.Errorf("cannot be created: %w", err)
	}
	pods, err := s.objects.Resource(kindOf("pod").resource).Namespace(helperNamespace).List(ctx, metav1.ListOptions{LabelSelector: "app=" + name})
	if err != nil {
		return fmt.Errorf("has pods that cannot be listed: %w", err)
	}
	if len(pods.Items) == 0 {
		return errors.New("has no pod created by " + programs.ControllerManager)
	}
	if node, _, _ := unstructured.NestedString(pods.Items[0].Object, "spec", "nodeName"); node == "" {
		return errors.New("has a pod that has not been scheduled by " + programs.Scheduler)
	}
	return nil
}

// Undeploy removes the Deployment of Schedules and its pod, so that `kubectl drain` does not wait for that.
func (s *APIServer) Undeploy(ctx context.Context, name string) error {
	return s.objects.Resource(kindOf("deployment").resource).Namespace(helperNamespace).Delete(ctx, name, metav1.DeleteOptions{})
}
