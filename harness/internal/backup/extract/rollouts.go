package extract

import (
	"path"
	"reflect"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/etcd-firedrill/firedrill/harness/internal/kube/manifest"
)

const (
	deploymentKind  = "Deployment.apps"
	statefulSetKind = "StatefulSet.apps"
	daemonSetKind   = "DaemonSet.apps"
)

// findRollouts includes the deleted objects that served, and that their controllers would not create again. A controller creates
// only the newest version, and a paused one nothing. It adopts the objects by their labels.
func (c *comparison) findRollouts() {
	for _, it := range c.items {
		if it.now != nil || it.meta == nil || (it.leftOut != Owned && it.leftOut != "") {
			continue
		}
		_, controller := c.controllerOf(it.meta)
		if controller == nil || controller.last == nil || controller.leftOut != "" {
			continue
		}
		if c.wentBefore(it, controller) && (c.self.last == nil || c.wentBefore(it, c.self)) {
			continue // a rollout has replaced it
		}
		switch kind := controller.meta.Kind; {
		case kind == deploymentKind && it.meta.Kind == "ReplicaSet.apps" && c.isNeededReplicaSet(it, controller):
			it.leftOut = ""
		case (kind == statefulSetKind || kind == daemonSetKind) && it.meta.Kind == "Pod" && controller.now == nil && isOldPod(it.meta, c.workload(controller)):
			it.leftOut = ""
			if replacesStartingPods(c.workload(controller)) && isReady(c.object(it.last)) {
				it.inRollout = true
				controller.inRollout = true
			}
		}
	}
}

// replacesStartingPods reports whether a StatefulSet or a DaemonSet deletes an old Pod at once unless it is available. See rollingUpdate
// in pkg/controller/daemon of Kubernetes, and updateStatefulSetAfterInvariantEstablished in pkg/controller/statefulset.
func replacesStartingPods(workload *manifest.Object) bool {
	return workload.Text("spec", "updateStrategy", "type") != string(appsv1.OnDeleteDaemonSetStrategyType) &&
		(workload.Kind() == daemonSetKind || workload.Text("spec", "podManagementPolicy") == string(appsv1.ParallelPodManagement))
}

// addToRollouts writes an old Pod, or the workload that must wait for it.
func (c *comparison) addToRollouts(o *manifest.Object) {
	if o.Kind() == "Pod" {
		c.output.addTo(path.Join(oldPodsDir, o.FileName()), o, nil)
		return
	}
	seconds, _ := o.Map("spec")["minReadySeconds"].(int64)
	c.output.minReadySeconds = max(c.output.minReadySeconds, seconds)
	c.output.addTo(path.Join(rolloutsDir, o.FileName()), o, nil)
}

// isReady reports whether a Pod, which may be nil, was ready.
func isReady(pod *manifest.Object) bool {
	return pod != nil && slices.ContainsFunc(pod.List("status", "conditions"), func(condition map[string]any) bool {
		return condition["type"] == string(corev1.PodReady) && condition["status"] == string(corev1.ConditionTrue)
	})
}

// workload returns a controller before its deletion, or nil. It remembers one, because the objects of a controller are neighbours.
func (c *comparison) workload(controller *item) *manifest.Object {
	if c.lastController != controller {
		c.lastController = controller
		c.lastWorkload = c.object(controller.last)
	}
	return c.lastWorkload
}

func (c *comparison) isNeededReplicaSet(it, controller *item) bool {
	set := c.object(it.last)
	deployment := c.workload(controller)
	if set == nil || deployment == nil || set.Map("spec")["replicas"] == int64(0) {
		return false
	}
	template := deployment.Map("spec", "template")
	if now := c.object(controller.now); now != nil && !reflect.DeepEqual(template, now.Map("spec", "template")) {
		return false // it was created again in another version
	}
	delete(set.Map("spec", "template", "metadata", "labels"), appsv1.DefaultDeploymentUniqueLabelKey)
	return deployment.Map("spec")["paused"] == true || !reflect.DeepEqual(template, set.Map("spec", "template"))
}

// isOldPod reports whether a Pod has an earlier template than its StatefulSet or DaemonSet, which may be nil.
func isOldPod(pod *manifest.Metadata, workload *manifest.Object) bool {
	if workload == nil {
		return false
	}
	has := pod.Labels[appsv1.StatefulSetRevisionLabel]
	newest := workload.Text("status", "updateRevision")
	if workload.Kind() == daemonSetKind {
		has = pod.Labels["pod-template-generation"]
		newest = workload.Text("metadata", "annotations", appsv1.DeprecatedTemplateGeneration)
	}
	return has != "" && newest != "" && has != newest
}

// hadOldPods reports whether a StatefulSet or a DaemonSet was in a rollout.
func hadOldPods(workload *manifest.Object) bool {
	if workload.Kind() == statefulSetKind {
		return workload.Text("status", "currentRevision") != workload.Text("status", "updateRevision")
	}
	updated, _ := workload.Map("status")["updatedNumberScheduled"].(int64)
	running, _ := workload.Map("status")["currentNumberScheduled"].(int64)
	return updated < running
}
