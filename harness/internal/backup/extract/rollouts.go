package extract

import (
	"reflect"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/etcd-firedrill/firedrill/harness/internal/kube/manifest"
)

const (
	deploymentKind  = "Deployment.apps"
	statefulSetKind = "StatefulSet.apps"
	daemonSetKind   = "DaemonSet.apps"
)

// keepsServing reports whether an owned object must be written, because it served and its controller would not create it again. A
// controller creates only the newest version, and a paused one nothing. It adopts the object by its labels.
func (c *comparison) keepsServing(it *item) bool {
	_, controller := c.controllerOf(it.meta)
	if controller == nil || controller.last == nil || controller.leftOut != "" {
		return false
	}
	switch kind := controller.meta.Kind; {
	case kind == deploymentKind && it.meta.Kind == "ReplicaSet.apps":
		return c.isNeededReplicaSet(it, controller)
	case (kind == statefulSetKind || kind == daemonSetKind) && it.meta.Kind == "Pod" && controller.now == nil:
		return isOldPod(it.meta, c.workload(controller))
	}
	return false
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
