package pods

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// Options are the settings of a runtime. Only Image is required.
type Options struct {
	// Kubeconfig is the path of a kubeconfig. "": KUBECONFIG, then ~/.kube/config, then the service account of the pod
	// that we run in.
	Kubeconfig string
	Context    string // the kubeconfig context; "" means the current one
	Namespace  string // "" means the context's namespace

	// Image is firedrill's own image, of the same build as this program.
	Image      string
	PullPolicy string // Always, IfNotPresent or Never; "": as Kubernetes chooses
	PullSecret string // the name of a Secret; "": none

	StorageClass string // "": the cluster's default
	StorageSize  string // of each host's disk; "": DefaultStorageSize
	// Requests are what each host requests, as cpu=1,memory=2Gi. nil: DefaultRequests.
	Requests     map[string]string
	NodeSelector map[string]string // labels of the nodes that hosts may run on
}

// The default resources of a host. The requests match those of kubeadm's etcd pod.
const (
	DefaultStorageSize = "10Gi"
	DefaultRequests    = "cpu=100m,memory=100Mi"
)

// shape holds the options with their defaults applied and their quantities parsed.
type shape struct {
	Options
	size     resource.Quantity
	requests corev1.ResourceList
}

// shape parses the options, so that invalid values are reported before anything is created.
func (o Options) shape() (shape, error) {
	s := shape{Options: o, requests: corev1.ResourceList{}}
	if o.Image == "" {
		return s, hint.Add(errors.New("hosts on Kubernetes need a container image of this build of firedrill"),
			"push the image that `make release` builds, and pass it with --image; released versions do not require --image")
	}
	s.StorageSize = cmp.Or(s.StorageSize, DefaultStorageSize)
	var err error
	if s.size, err = quantity("storage size", s.StorageSize); err != nil {
		return s, err
	}
	if s.Requests == nil {
		s.Requests = map[string]string{}
		for pair := range strings.SplitSeq(DefaultRequests, ",") {
			name, value, _ := strings.Cut(pair, "=")
			s.Requests[name] = value
		}
	}
	for name, value := range s.Requests {
		q, err := quantity("resource request for "+name, value)
		if err != nil {
			return s, err
		}
		s.requests[corev1.ResourceName(name)] = q
	}
	return s, nil
}

func quantity(what, text string) (resource.Quantity, error) {
	q, err := resource.ParseQuantity(text)
	if err != nil || q.Sign() <= 0 {
		return q, hint.Add(fmt.Errorf("the %s must be a positive Kubernetes quantity, got %q", what, text), "use a value such as 500m, 2 or 10Gi")
	}
	return q, nil
}
