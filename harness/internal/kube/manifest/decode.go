package manifest

import (
	"bytes"
	"encoding/json"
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
	"k8s.io/apimachinery/pkg/types"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
)

// Object is an object of the API.
type Object struct {
	unstructured.Unstructured      // without the managed fields
	HasUnknownFields          bool // the stored value has fields that this program's types lack, outside the status
	managers                  []manager
}

// String returns the object's kind and name, as in Deployment.apps/web.
func (o *Object) String() string { return o.Kind() + "/" + o.GetName() }

// Kind returns the kind with its group, as in Deployment.apps.
func (o *Object) Kind() string { return o.GroupVersionKind().GroupKind().String() }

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

const (
	protobufMagic = "k8s\x00"
	cborMagic     = "\xd9\xd9\xf7"
)

// Metadata identifies an object. It takes much less time and memory than an Object.
type Metadata struct {
	Kind            string // with its group, as in Deployment.apps
	Namespace, Name string
	UID             types.UID
	Labels          map[string]string
	Owners          []metav1.OwnerReference
	Deleting        bool // it has a deletionTimestamp
}

// String returns the kind and the name, as Object.String does.
func (m *Metadata) String() string { return m.Kind + "/" + m.Name }

// DecodeMetadata reads the metadata of a decrypted value. For a type that Decode cannot read, it also returns an error.
func DecodeMetadata(value []byte) (_ *Metadata, problem error) {
	var m metav1.PartialObjectMetadata
	if rest, ok := bytes.CutPrefix(value, []byte(protobufMagic)); ok {
		var envelope runtime.Unknown
		if envelope.Unmarshal(rest) != nil || m.Unmarshal(envelope.Raw) != nil {
			return nil, errUndecodable
		}
		m.SetGroupVersionKind(envelope.GroupVersionKind())
		if !scheme().Recognizes(m.GroupVersionKind()) {
			problem = fmt.Errorf("it is stored as %s, which firedrill cannot decode", envelope.APIVersion)
		}
	} else if bytes.HasPrefix(value, []byte(cborMagic)) {
		o, err := Decode(value)
		if err != nil || runtime.DefaultUnstructuredConverter.FromUnstructured(o.Object, &m) != nil {
			return nil, errNoObject
		}
	} else if json.Unmarshal(value, &m) != nil || m.Kind == "" || m.Name == "" {
		return nil, errNoObject
	}
	return &Metadata{
		Kind: m.GroupVersionKind().GroupKind().String(), Namespace: m.Namespace, Name: m.Name, UID: m.UID, Labels: m.Labels,
		Owners: m.OwnerReferences, Deleting: m.DeletionTimestamp != nil,
	}, problem
}

// Decode reads a decrypted value in protobuf, JSON or CBOR.
func Decode(value []byte) (*Object, error) {
	if rest, ok := bytes.CutPrefix(value, []byte(protobufMagic)); ok {
		return decodeProtobuf(rest)
	}
	o := new(Object)
	var err error
	if bytes.HasPrefix(value, []byte(cborMagic)) {
		_, _, err = cbor.NewSerializer(scheme(), scheme()).Decode(value, nil, &o.Unstructured)
	} else {
		err = utiljson.Unmarshal(value, &o.Object)
	}
	if err != nil || o.GetKind() == "" || o.GetName() == "" {
		return nil, errNoObject
	}
	if o.GetAPIVersion() == definitionGroup+"/v1beta1" {
		o.upgradeDefinition()
	}
	o.takeManagers()
	return o, nil
}

// message is a built-in object.
type message interface {
	metav1.Object
	Marshal() ([]byte, error)
	Unmarshal([]byte) error
}

func decodeProtobuf(value []byte) (*Object, error) {
	var envelope runtime.Unknown
	if envelope.Unmarshal(value) != nil {
		return nil, errUndecodable
	}
	empty, _ := scheme().New(envelope.GroupVersionKind()) // nil for an unknown type
	typed, ok := empty.(message)
	if !ok || typed.Unmarshal(envelope.Raw) != nil {
		return nil, errUndecodable
	}
	known, err := typed.Marshal()
	if err != nil {
		return nil, errUndecodable
	}

	o := &Object{HasUnknownFields: lacksFields(known, envelope.Raw, statusField(typed)), managers: managersOf(typed.GetManagedFields())}
	typed.SetManagedFields(nil)
	if o.Object, err = runtime.DefaultUnstructuredConverter.ToUnstructured(typed); err != nil {
		return nil, errUndecodable
	}
	o.SetGroupVersionKind(envelope.GroupVersionKind())
	return o, nil
}

// Map returns the map at a path without copying it, or nil.
func (o *Object) Map(path ...string) map[string]any { return mapAt(o.Object, path...) }

// Text returns the string at a path, or "".
func (o *Object) Text(path ...string) string {
	text, _, _ := unstructured.NestedString(o.Object, path...)
	return text
}

// List returns the maps in the list at a path without copying them.
func (o *Object) List(path ...string) []map[string]any {
	list, _, _ := unstructured.NestedFieldNoCopy(o.Object, path...)
	return mapsIn(list)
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
