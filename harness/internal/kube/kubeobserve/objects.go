package kubeobserve

import (
	"bytes"
	"context"
	_ "embed" // the objects
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/yaml"
	"k8s.io/client-go/dynamic"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

//go:embed objects.yaml
var objectsYAML []byte

// definitionYAML defines the custom resource among the objects.
//
//go:embed definition.yaml
var definitionYAML []byte

// change is the key of an annotation that counts how often the drill has written an object.
const change = "firedrill.example.com/change"

// objects creates, changes and deletes the drill's Kubernetes objects, and remembers the state that the API server
// acknowledged.
type objects struct {
	client       dynamic.Interface
	acknowledged map[string]acknowledged // by the object's name: "deployment/web"
}

// acknowledged is the last acknowledged state of an object.
type acknowledged struct {
	kind     kind
	name     string
	deleted  bool
	change   int
	revision int64 // its resourceVersion
}

func newObjects(client dynamic.Interface) *objects {
	return &objects{client: client, acknowledged: map[string]acknowledged{}}
}

// deployments lists the drill's Deployments with their replica counts before and after the backup; 0 means that the Deployment
// does not exist then. After a restore, controllers may combine old pods with new replica counts, or new pods with old counts.
// They then see too many pods in the scaled-down or the scaled-up Deployments, respectively. Which pods a controller deletes is
// random, so there are two Deployments of each kind.
var deployments = []struct {
	name          string
	before, after int64
}{{"web", 3, 5}, {"api", 3, 5}, {"worker", 5, 3}, {"queue", 5, 3}, {"old", 2, 0}, {"fresh", 0, 2}}

func deployment(name string, replicas int64) *unstructured.Unstructured {
	labels := map[string]any{"app": name}
	return &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "apps/v1", "kind": "Deployment", "metadata": map[string]any{"name": name},
		"spec": map[string]any{
			"replicas": replicas, "selector": map[string]any{"matchLabels": labels},
			"template": map[string]any{
				"metadata": map[string]any{"labels": labels},
				"spec":     map[string]any{"containers": []any{map[string]any{"name": "main", "image": "example.invalid/" + name}}},
			},
		},
	}}
}

// create creates everything that is there before the backup, and waits until its pods run.
func (o *objects) create(ctx context.Context) error {
	list, err := read(objectsYAML)
	if err != nil {
		return err
	}
	for _, d := range deployments {
		if d.before > 0 {
			list = append(list, deployment(d.name, d.before))
		}
	}
	for _, object := range list {
		if err := o.add(ctx, object); err != nil {
			return err
		}
	}
	return o.awaitPods(ctx)
}

// alter makes the changes that follow the backup. Restoring the backup loses them.
func (o *objects) alter(ctx context.Context) error {
	for _, d := range deployments {
		name := "deployment/" + d.name
		var err error
		switch {
		case d.before == 0:
			err = o.add(ctx, deployment(d.name, d.after))
		case d.after == 0:
			err = o.remove(ctx, name)
		default:
			err = o.change(ctx, name, fmt.Sprintf(`"spec":{"replicas":%d}`, d.after))
		}
		if err != nil {
			return err
		}
	}
	for name, changed := range map[string]string{
		"configmap/settings": `"data":{"level":"debug"}`,
		"secret/password":    `"stringData":{"password":"second"}`,
		"lease/leader":       `"spec":{"holderIdentity":"second"}`,
		"widget/widget":      `"spec":{"size":2}`,
	} {
		if err := o.change(ctx, name, changed); err != nil {
			return err
		}
	}
	if err := o.remove(ctx, "configmap/outdated"); err != nil {
		return err
	}
	if err := o.add(ctx, newConfigMap()); err != nil {
		return err
	}
	return o.awaitPods(ctx)
}

// newConfigMap returns the object that alter creates.
func newConfigMap() *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "metadata": map[string]any{"name": "new"}}}
}

func read(manifests []byte) (list []*unstructured.Unstructured, err error) {
	for d := yaml.NewYAMLOrJSONDecoder(bytes.NewReader(manifests), 4096); ; {
		object := &unstructured.Unstructured{}
		if err := d.Decode(object); errors.Is(err, io.EOF) {
			return list, nil
		} else if err != nil {
			return nil, fmt.Errorf("read a manifest of the drill: %w", err)
		}
		list = append(list, object)
	}
}

func (o *objects) add(ctx context.Context, object *unstructured.Unstructured) error {
	k := kindOf(object.GetKind())
	name := k.name + "/" + object.GetName()
	object.SetAnnotations(map[string]string{change: "1"})
	// A custom resource is served a moment after its definition was created.
	return wait.UntilOr(ctx, wait.Often, name+" is created", func(ctx context.Context) (bool, string, error) {
		is, err := o.client.Resource(k.resource).Namespace(namespace).Create(ctx, object, metav1.CreateOptions{})
		if apierrors.IsNotFound(err) {
			return false, err.Error(), nil
		}
		if err != nil {
			return false, "", fmt.Errorf("create %s: %w", name, err)
		}
		o.acknowledged[name] = acknowledged{kind: k, name: is.GetName(), change: 1, revision: revisionOf(is)}
		return true, "", nil
	})
}

func (o *objects) change(ctx context.Context, name, changed string) error {
	was := o.acknowledged[name]
	patch := fmt.Sprintf(`{"metadata":{"annotations":{%q:"%d"}},%s}`, change, was.change+1, changed)
	is, err := o.of(was).Patch(ctx, was.name, types.MergePatchType, []byte(patch), metav1.PatchOptions{})
	if err != nil {
		return fmt.Errorf("change %s: %w", name, err)
	}
	was.change++
	was.revision = revisionOf(is)
	o.acknowledged[name] = was
	return nil
}

func (o *objects) remove(ctx context.Context, name string) error {
	was := o.acknowledged[name]
	behind := metav1.DeletePropagationBackground
	if err := o.of(was).Delete(ctx, was.name, metav1.DeleteOptions{PropagationPolicy: &behind}); err != nil {
		return fmt.Errorf("delete %s: %w", name, err)
	}
	was.deleted = true
	o.acknowledged[name] = was
	return nil
}

func (o *objects) of(one acknowledged) dynamic.ResourceInterface {
	return o.client.Resource(one.kind.resource).Namespace(namespace)
}

// revisionOf returns an object's resourceVersion, which is a revision of etcd.
func revisionOf(object *unstructured.Unstructured) int64 {
	revision, _ := strconv.ParseInt(object.GetResourceVersion(), 10, 64)
	return revision
}

// awaitPods waits until every workload has its pods, and no other pod is there.
func (o *objects) awaitPods(ctx context.Context) error {
	return wait.Until(ctx, wait.Often, "every workload has its pods", func(ctx context.Context) (bool, string) {
		wanted := 0
		for _, name := range slices.Sorted(maps.Keys(o.acknowledged)) {
			of := o.acknowledged[name]
			if of.deleted || (of.kind.name != "deployment" && of.kind.name != "statefulset") {
				continue
			}
			is, err := o.of(of).Get(ctx, of.name, metav1.GetOptions{})
			if err != nil {
				return false, err.Error()
			}
			replicas, _, _ := unstructured.NestedInt64(is.Object, "spec", "replicas")
			ready, _, _ := unstructured.NestedInt64(is.Object, "status", "readyReplicas")
			if ready != replicas {
				return false, fmt.Sprintf("%s has %d ready pods of %d", name, ready, replicas)
			}
			wanted += int(replicas)
		}
		pods, err := o.client.Resource(kindOf("pod").resource).Namespace(namespace).List(ctx, metav1.ListOptions{LabelSelector: "!job-name"})
		if err != nil {
			return false, err.Error()
		}
		return len(pods.Items) == wanted, fmt.Sprintf("there are %d pods, not %d", len(pods.Items), wanted)
	})
}

// compare returns the objects that differ from their last acknowledged state. Each is read from etcd, and not from a cache.
func (o *objects) compare(ctx context.Context) (wrong []harness.WrongObject, err error) {
	wrong = []harness.WrongObject{}
	for _, name := range slices.Sorted(maps.Keys(o.acknowledged)) {
		was := o.acknowledged[name]
		is, err := o.get(ctx, was)
		if err != nil {
			return nil, fmt.Errorf("read %s: %w", name, err)
		}
		if how := was.wrong(is); how != "" {
			wrong = append(wrong, harness.WrongObject{Object: name, Wrong: how})
		}
	}
	return wrong, nil
}

// get returns an object, or nil if it does not exist.
func (o *objects) get(ctx context.Context, one acknowledged) (*unstructured.Unstructured, error) {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	is, err := o.of(one).Get(ctx, one.name, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	return is, err
}

// wrong returns how an object differs from its acknowledged state, or "" if it does not. Pass nil for a missing object.
func (t acknowledged) wrong(is *unstructured.Unstructured) harness.ObjectWrong {
	switch {
	case is == nil && t.deleted:
		return ""
	case is == nil:
		return harness.ObjectLost
	case t.deleted:
		return harness.ObjectResurrected
	case is.GetAnnotations()[change] != strconv.Itoa(t.change):
		return harness.ObjectOld
	case revisionOf(is) < t.revision:
		return harness.ObjectWentBack
	}
	return ""
}
