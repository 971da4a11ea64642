package manifest

import (
	"bytes"
	"errors"
	"fmt"
	"sync"

	appsv1 "k8s.io/api/apps/v1"
	autoscalingv1 "k8s.io/api/autoscaling/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	batchv1 "k8s.io/api/batch/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	resourcev1 "k8s.io/api/resource/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer/cbor"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
)

// Object is an object of the API.
type Object struct{ unstructured.Unstructured }

// String returns the object's kind and name, as in Deployment.apps/web.
func (o *Object) String() string { return o.kind() + "/" + o.GetName() }

// kind returns the kind with its group, as in Deployment.apps.
func (o *Object) kind() string { return o.GroupVersionKind().GroupKind().String() }

var scheme = sync.OnceValue(func() *runtime.Scheme {
	s := runtime.NewScheme()
	groups := runtime.NewSchemeBuilder(
		appsv1.AddToScheme, autoscalingv1.AddToScheme, autoscalingv2.AddToScheme, batchv1.AddToScheme, coordinationv1.AddToScheme,
		corev1.AddToScheme, discoveryv1.AddToScheme, networkingv1.AddToScheme, policyv1.AddToScheme, rbacv1.AddToScheme,
		resourcev1.AddToScheme, schedulingv1.AddToScheme, storagev1.AddToScheme,
	)
	utilruntime.Must(groups.AddToScheme(s))
	return s
})

var (
	errNoObject    = errors.New("it is not an object of Kubernetes")
	errUndecodable = errors.New("it cannot be decoded")
)

// Decode reads a decrypted value in protobuf, JSON or CBOR. For a type that is not linked, it returns an error together with the
// object's metadata.
func Decode(value []byte) (*Object, error) {
	if bytes.HasPrefix(value, []byte("k8s\x00")) {
		return decodeProtobuf(value)
	}
	var decoder runtime.Decoder = unstructured.UnstructuredJSONScheme
	if bytes.HasPrefix(value, []byte("\xd9\xd9\xf7")) {
		decoder = cbor.NewSerializer(scheme(), scheme())
	}
	o := new(Object)
	if _, _, err := decoder.Decode(value, nil, &o.Unstructured); err != nil || o.GetName() == "" {
		return nil, errNoObject
	}
	if o.GetAPIVersion() == definitionGroup+"/v1beta1" {
		o.upgradeDefinition()
	}
	return o, nil
}

func decodeProtobuf(value []byte) (*Object, error) {
	codec := protobuf.NewSerializer(scheme(), scheme())
	typed, kind, problem := codec.Decode(value, nil, nil)
	if runtime.IsNotRegisteredError(problem) {
		var envelope runtime.Unknown
		metadata := new(metav1.PartialObjectMetadata)
		if _, _, err := codec.Decode(value, nil, &envelope); err != nil || metadata.Unmarshal(envelope.Raw) != nil {
			return nil, errUndecodable
		}
		typed = metadata
		problem = fmt.Errorf("it is stored as %s, which firedrill cannot decode", kind.GroupVersion())
	} else if problem != nil {
		return nil, errUndecodable
	}

	fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(typed)
	if err != nil {
		return nil, errUndecodable
	}
	o := &Object{unstructured.Unstructured{Object: fields}}
	o.SetGroupVersionKind(*kind)
	return o, problem
}

// mapAt returns the map at a path without copying it, or nil.
func mapAt(fields map[string]any, path ...string) map[string]any {
	for _, name := range path {
		fields, _ = fields[name].(map[string]any)
	}
	return fields
}

// mapsIn returns the maps in a list without copying them.
func mapsIn(list any) (all []map[string]any) {
	elements, _ := list.([]any)
	for _, element := range elements {
		if fields, ok := element.(map[string]any); ok {
			all = append(all, fields)
		}
	}
	return all
}

func remove(fields map[string]any, names ...string) {
	for _, name := range names {
		delete(fields, name)
	}
}
