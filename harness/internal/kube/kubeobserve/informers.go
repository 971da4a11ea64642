package kubeobserve

import (
	"context"
	"errors"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/tools/cache"
)

// versions are the resourceVersions of the drill's objects, by name: "pod/web-7f9c-x2k4".
type versions map[string]int64

// informers runs one client-go informer per kind, as controllers, operators and kubelets do.
type informers struct {
	stop    context.CancelFunc
	running sync.WaitGroup
	stores  map[string]cache.Store // by kind
}

func newInformers(client dynamic.Interface) *informers {
	ctx, cancel := context.WithCancel(context.Background())
	i := &informers{stop: cancel, stores: map[string]cache.Store{}}
	for _, k := range kinds {
		informer := newInformer(client, k.resource)
		i.stores[k.name] = informer.GetStore()
		i.running.Go(func() { informer.RunWithContext(ctx) })
	}
	return i
}

// newInformer returns an informer for the drill's objects of one resource, with client-go's defaults and no resync.
func newInformer(client dynamic.Interface, resource schema.GroupVersionResource) cache.SharedInformer {
	objects := client.Resource(resource).Namespace(namespace)
	source := &cache.ListWatch{
		ListWithContextFunc:  func(ctx context.Context, o metav1.ListOptions) (runtime.Object, error) { return objects.List(ctx, o) },
		WatchFuncWithContext: objects.Watch,
	}
	return cache.NewSharedIndexInformerWithOptions(source, &unstructured.Unstructured{}, cache.SharedIndexInformerOptions{ObjectDescription: resource.String()})
}

// close ends the informers, and returns when they have ended.
func (i *informers) close() {
	i.stop()
	i.running.Wait()
}

// pods returns the pods as the informer has them.
func (i *informers) pods() (pods []*unstructured.Unstructured) {
	for _, object := range i.stores["pod"].List() {
		pods = append(pods, object.(*unstructured.Unstructured))
	}
	return pods
}

func (i *informers) versions(context.Context) (versions, error) {
	held := versions{}
	for name, store := range i.stores {
		for _, object := range store.List() {
			is := object.(*unstructured.Unstructured)
			held[name+"/"+is.GetName()] = revisionOf(is)
		}
	}
	return held, nil
}

// listed returns a function that reads the API server's cache, by listing at resourceVersion 0.
func listed(client dynamic.Interface) func(context.Context) (versions, error) {
	return func(ctx context.Context) (versions, error) {
		ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
		defer cancel()
		held := versions{}
		for _, k := range kinds {
			list, err := client.Resource(k.resource).Namespace(namespace).List(ctx, metav1.ListOptions{ResourceVersion: "0"})
			if err != nil {
				return nil, err
			}
			for i := range list.Items {
				held[k.name+"/"+list.Items[i].GetName()] = revisionOf(&list.Items[i])
			}
		}
		return held, nil
	}
}

// restartable is a set of informers that can be stopped and restarted during the drill, like those of a controller.
type restartable struct {
	client dynamic.Interface
	mu     sync.Mutex
	now    *informers // nil while stopped
}

// restart stops the informers and, if runs is true, starts new ones.
func (r *restartable) restart(runs bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.now != nil {
		r.now.close()
		r.now = nil
	}
	if runs {
		r.now = newInformers(r.client)
	}
}

// errStopped means that the informers are stopped, so there is no cache to compare.
var errStopped = errors.New("the controllers are not running")

func (r *restartable) versions(ctx context.Context) (versions, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.now == nil {
		return nil, errStopped
	}
	return r.now.versions(ctx)
}
