package pods

import (
	"context"
	"errors"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/flowcontrol"
)

// The limit on requests to the API server. It is above client-go's, because all hosts of a drill come up at once.
const (
	requestsPerSecond = 50
	requestBurst      = 100
)

// api is a client for the two API groups that a drill uses. It sends the requests that client-go's clientset would,
// which is not imported because it compiles every API group of Kubernetes.
type api struct {
	core, batch rest.Interface
	parameters  runtime.ParameterCodec
}

func newAPI(config rest.Config) (*api, error) {
	scheme := runtime.NewScheme()
	if err := errors.Join(corev1.AddToScheme(scheme), batchv1.AddToScheme(scheme)); err != nil {
		return nil, err
	}
	config.NegotiatedSerializer = rest.CodecFactoryForGeneratedClient(scheme, serializer.NewCodecFactory(scheme)).WithoutConversion()
	config.UserAgent = rest.DefaultKubernetesUserAgent()
	// Both groups share the limit and the connections.
	config.RateLimiter = flowcontrol.NewTokenBucketRateLimiter(requestsPerSecond, requestBurst)
	connections, err := rest.HTTPClientFor(&config)
	if err != nil {
		return nil, err
	}
	group := func(path string, version schema.GroupVersion) (rest.Interface, error) {
		config.APIPath = path
		config.GroupVersion = &version
		return rest.RESTClientForConfigAndClient(&config, connections)
	}
	a := &api{parameters: runtime.NewParameterCodec(scheme)}
	if a.core, err = group("/api", corev1.SchemeGroupVersion); err != nil {
		return nil, err
	}
	if a.batch, err = group("/apis", batchv1.SchemeGroupVersion); err != nil {
		return nil, err
	}
	return a, nil
}

// collection is the objects of one resource in a namespace.
type collection struct {
	group     rest.Interface
	namespace string
	resource  string
}

func (c *cluster) pods() collection { return collection{c.api.core, c.namespace, "pods"} }
func (c *cluster) jobs() collection { return collection{c.api.batch, c.namespace, "jobs"} }

// request directs a request to the collection.
func (c collection) request(r *rest.Request) *rest.Request {
	return r.UseProtobufAsDefault().Namespace(c.namespace).Resource(c.resource)
}

// create creates an object, and reads it into created as the API server has stored it.
func (c collection) create(ctx context.Context, object, created runtime.Object) error {
	return c.request(c.group.Post()).Body(object).Do(ctx).Into(created)
}

func (c collection) get(ctx context.Context, name string, into runtime.Object) error {
	return c.request(c.group.Get()).Name(name).Do(ctx).Into(into)
}

// list reads the objects that a label selector matches.
func (c collection) list(ctx context.Context, selector string, into runtime.Object) error {
	return c.request(c.group.Get()).Param("labelSelector", selector).Do(ctx).Into(into)
}

// patch applies a JSON merge patch, and reads the changed object into patched.
func (c collection) patch(ctx context.Context, name string, patch []byte, patched runtime.Object) error {
	return c.request(c.group.Patch(types.MergePatchType)).Name(name).Body(patch).Do(ctx).Into(patched)
}

func (c collection) delete(ctx context.Context, name string, options metav1.DeleteOptions) error {
	return c.request(c.group.Delete()).Name(name).Body(&options).Do(ctx).Error()
}
