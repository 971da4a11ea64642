package kubeobserve

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"

	"github.com/etcd-firedrill/firedrill/harness"
)

// kubelets simulates the worker nodes and their kubelets. Like a real kubelet, it learns about pods from an informer that is
// never restarted, and considers a pod running until the informer reports its deletion.
type kubelets struct {
	client dynamic.Interface
	names  []string                            // the node names
	pods   func() []*unstructured.Unstructured // what the informer holds
	now    func() time.Duration

	mu      sync.Mutex
	running map[types.UID]running
	// without maps each workload that has no running pod to the time at which its last pod stopped.
	without map[string]time.Duration
	longest map[string]time.Duration // each workload's longest time without a pod since the fault
}

// running is a pod that runs.
type running struct {
	name     string // "pod/web-7f9c-x2k4"
	workload string // "deployment/web"
}

func newKubelets(client dynamic.Interface, names []string, pods func() []*unstructured.Unstructured, now func() time.Duration) *kubelets {
	return &kubelets{
		client: client, names: names, pods: pods, now: now,
		running: map[types.UID]running{}, without: map[string]time.Duration{}, longest: map[string]time.Duration{},
	}
}

// register creates the nodes.
func (k *kubelets) register(ctx context.Context) error {
	for _, name := range k.names {
		node := &unstructured.Unstructured{Object: map[string]any{
			"apiVersion": "v1", "kind": "Node", "metadata": map[string]any{"name": name},
		}}
		if _, err := k.client.Resource(nodes).Create(ctx, node, metav1.CreateOptions{}); err != nil {
			return fmt.Errorf("create %s: %w", name, err)
		}
	}
	return k.heartbeat(ctx)
}

// heartbeat says that the nodes are ready.
func (k *kubelets) heartbeat(ctx context.Context) error {
	room := map[string]any{"cpu": "64", "memory": "256Gi", "pods": "110"}
	status := patch(map[string]any{"status": map[string]any{
		"capacity": room, "allocatable": room,
		"conditions": []any{condition("Ready", map[string]any{"reason": "KubeletReady", "lastHeartbeatTime": stamp()})},
	}})
	for _, name := range k.names {
		if _, err := k.client.Resource(nodes).Patch(ctx, name, types.MergePatchType, status, metav1.PatchOptions{}, "status"); err != nil {
			return fmt.Errorf("report %s as ready: %w", name, err)
		}
	}
	return nil
}

// heartbeatEvery is well below the 50 s without a heartbeat after which Kubernetes considers a node lost.
const heartbeatEvery = 5 * time.Second

// run simulates the kubelets until ctx is done. Failed requests are retried on the next tick.
func (k *kubelets) run(ctx context.Context) {
	look := time.NewTicker(100 * time.Millisecond)
	beat := time.NewTicker(heartbeatEvery)
	defer look.Stop()
	defer beat.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-beat.C:
			_ = k.heartbeat(ctx)
		case <-look.C:
			k.sync(ctx, k.pods())
		}
	}
}

// sync starts and stops simulated pods to match the informer's list.
func (k *kubelets) sync(ctx context.Context, pods []*unstructured.Unstructured) {
	there := map[types.UID]bool{}
	for _, pod := range pods {
		node, _, _ := unstructured.NestedString(pod.Object, "spec", "nodeName")
		phase, _, _ := unstructured.NestedString(pod.Object, "status", "phase")
		switch {
		case !slices.Contains(k.names, node) || phase == "Succeeded":
		case pod.GetDeletionTimestamp() != nil:
			k.remove(ctx, pod)
		case pod.GetLabels()["job-name"] != "":
			k.report(ctx, pod, "Succeeded")
		default:
			there[pod.GetUID()] = true
			k.begin(pod)
			if phase != "Running" {
				k.report(ctx, pod, "Running")
			}
		}
	}
	k.endAllBut(there)
}

// remove completes the deletion of a terminating pod, as a kubelet does once the containers have stopped.
func (k *kubelets) remove(ctx context.Context, pod *unstructured.Unstructured) {
	uid := pod.GetUID()
	now := int64(0)
	// It is tried again while the informer has the pod.
	_ = k.of(pod).Delete(ctx, pod.GetName(), metav1.DeleteOptions{GracePeriodSeconds: &now, Preconditions: &metav1.Preconditions{UID: &uid}})
}

func (k *kubelets) of(pod *unstructured.Unstructured) dynamic.ResourceInterface {
	return k.client.Resource(kindOf("pod").resource).Namespace(pod.GetNamespace())
}

// report sets a pod's status to the given phase.
func (k *kubelets) report(ctx context.Context, pod *unstructured.Unstructured, phase string) {
	state := map[string]any{"running": map[string]any{"startedAt": stamp()}}
	ready := phase == "Running"
	if !ready {
		state = map[string]any{"terminated": map[string]any{"exitCode": 0, "reason": "Completed", "startedAt": stamp(), "finishedAt": stamp()}}
	}
	conditions := []any{condition("PodScheduled", nil)}
	if ready {
		conditions = append(conditions, condition("Initialized", nil), condition("ContainersReady", nil), condition("Ready", nil))
	}
	_, _ = k.of(pod).Patch(ctx, pod.GetName(), types.MergePatchType, patch(map[string]any{
		"metadata": map[string]any{"uid": pod.GetUID()}, // do not patch a different pod with the same name
		"status": map[string]any{
			"phase": phase, "startTime": stamp(), "conditions": conditions,
			"containerStatuses": []any{map[string]any{
				"name": "main", "image": "main", "imageID": "main", "ready": ready, "started": ready, "restartCount": 0, "state": state,
			}},
		},
	}), metav1.PatchOptions{}, "status")
}

func condition(name string, more map[string]any) map[string]any {
	is := map[string]any{"type": name, "status": "True", "lastTransitionTime": stamp()}
	maps.Copy(is, more)
	return is
}

func stamp() string { return time.Now().UTC().Format(time.RFC3339) }

// patch encodes fields as a JSON merge patch.
func patch(fields map[string]any) []byte {
	text, err := json.Marshal(fields)
	if err != nil {
		panic(err) // only a bug in this package can cause this
	}
	return text
}

// begin notes that a pod runs.
func (k *kubelets) begin(pod *unstructured.Unstructured) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if _, already := k.running[pod.GetUID()]; already {
		return
	}
	one := running{name: "pod/" + pod.GetName(), workload: workloadOf(pod)}
	k.running[pod.GetUID()] = one
	if since, was := k.without[one.workload]; was {
		k.longest[one.workload] = max(k.longest[one.workload], k.now()-since)
		delete(k.without, one.workload)
	}
}

// endAllBut notes that all other pods have ended.
func (k *kubelets) endAllBut(there map[types.UID]bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	for uid, one := range k.running {
		if there[uid] {
			continue
		}
		delete(k.running, uid)
		if !slices.ContainsFunc(slices.Collect(maps.Values(k.running)), func(other running) bool { return other.workload == one.workload }) {
			k.without[one.workload] = k.now()
		}
	}
}

// workloadOf returns the workload that a pod belongs to, by the label that all pods of a drill have.
func workloadOf(pod *unstructured.Unstructured) string {
	kind := "deployment"
	for _, owner := range pod.GetOwnerReferences() {
		if owner.Kind == "StatefulSet" {
			kind = "statefulset"
		}
	}
	return kind + "/" + pod.GetLabels()["app"]
}

// struck resets the measurements when the fault is injected, and returns the running pods.
func (k *kubelets) struck() map[string]running {
	k.mu.Lock()
	defer k.mu.Unlock()
	clear(k.longest)
	clear(k.without) // these workloads had no pod even before the fault
	pods := map[string]running{}
	for _, one := range k.running {
		pods[one.name] = one
	}
	return pods
}

// unready returns the existing workloads that have been without a running pod at some time since the fault.
func (k *kubelets) unready(exists func(workload string) bool) []harness.UnreadyWorkload {
	k.mu.Lock()
	defer k.mu.Unlock()
	for workload, since := range k.without {
		k.longest[workload] = max(k.longest[workload], k.now()-since)
	}
	list := []harness.UnreadyWorkload{}
	for _, workload := range slices.Sorted(maps.Keys(k.longest)) {
		if exists(workload) {
			list = append(list, harness.UnreadyWorkload{Workload: workload, Longest: k.longest[workload]})
		}
	}
	return list
}
