package manifest

import (
	"fmt"
	"slices"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// Clean returns a copy without the fields that Kubernetes sets. definition is that of a custom resource, or nil.
//
// Owner references are removed too: a restored owner has a new UID, so the garbage collector would delete the object again.
func (o *Object) Clean(definition *Object) *Object {
	c := &Object{*o.DeepCopy()}
	metadata := mapAt(c.Object, "metadata")
	annotations := mapAt(metadata, "annotations")
	spec := mapAt(c.Object, "spec")
	remove(metadata, "uid", "resourceVersion", "generation", "creationTimestamp", "deletionTimestamp", "deletionGracePeriodSeconds",
		"selfLink", "managedFields", "ownerReferences")
	if definition == nil || !definition.statusIsData(o.GroupVersionKind().Version) {
		delete(c.Object, "status")
	}

	switch o.kind() {
	case "Namespace":
		delete(c.Object, "spec")
		delete(mapAt(metadata, "labels"), corev1.LabelMetadataName)
	case "Service":
		o.removeAllocations(spec)
	case "Pod":
		delete(spec, "ephemeralContainers")
		o.removeUnlessChosen(spec, "nodeName")
	case "PersistentVolumeClaim": // spec.volumeName stays, because the claim would otherwise get an empty volume
		remove(annotations, "pv.kubernetes.io/bind-completed", "pv.kubernetes.io/bound-by-controller", "volume.kubernetes.io/selected-node")
	case "Secret":
		if c.Object["type"] == string(corev1.SecretTypeServiceAccountToken) { // the token names the account's old UID
			delete(annotations, corev1.ServiceAccountUIDKey)
			delete(mapAt(c.Object, "data"), corev1.ServiceAccountTokenKey)
		}
	case "Job.batch":
		if spec["manualSelector"] != true {
			delete(spec, "selector")
			remove(mapAt(metadata, "labels"), "controller-uid", batchv1.ControllerUidLabel)
			remove(mapAt(spec, "template", "metadata", "labels"), "controller-uid", batchv1.ControllerUidLabel)
		}
	case "Deployment.apps", "DaemonSet.apps":
		remove(annotations, "deployment.kubernetes.io/revision", "deprecated.daemonset.template.generation")
	}

	for _, name := range []string{"labels", "annotations"} {
		if len(mapAt(metadata, name)) == 0 {
			delete(metadata, name)
		}
	}
	return c
}

// removeAllocations removes the addresses and ports that the API server gave to a Service, because others may have them now.
func (o *Object) removeAllocations(spec map[string]any) {
	if spec["clusterIP"] != corev1.ClusterIPNone && !o.chose("f:clusterIP") && !o.chose("f:clusterIPs") {
		remove(spec, "clusterIP", "clusterIPs")
	}
	o.removeUnlessChosen(spec, "healthCheckNodePort")
	for _, port := range mapsIn(spec["ports"]) {
		if !o.chose("f:ports", fmt.Sprintf(`k:{"port":%v,"protocol":"%v"}`, port["port"], port["protocol"]), "f:nodePort") {
			delete(port, "nodePort")
		}
	}
}

func (o *Object) removeUnlessChosen(spec map[string]any, name string) {
	if !o.chose("f:" + name) {
		delete(spec, name)
	}
}

// chose reports whether a client has set a field of the spec, according to the managed fields.
func (o *Object) chose(path ...string) bool {
	return slices.ContainsFunc(mapsIn(mapAt(o.Object, "metadata")["managedFields"]), func(manager map[string]any) bool {
		return mapAt(mapAt(manager, "fieldsV1", "f:spec"), path...) != nil
	})
}

// IsFinished reports whether the object is a Job or a Pod that has ended. It would run again if it was created.
func (o *Object) IsFinished() bool {
	status := mapAt(o.Object, "status")
	switch o.kind() {
	case "Pod":
		return status["phase"] == string(corev1.PodSucceeded) || status["phase"] == string(corev1.PodFailed)
	case "Job.batch":
		return slices.ContainsFunc(mapsIn(status["conditions"]), func(c map[string]any) bool {
			return c["status"] == "True" && (c["type"] == string(batchv1.JobComplete) || c["type"] == string(batchv1.JobFailed))
		})
	}
	return false
}

// IsAutomatic reports whether Kubernetes creates the same object by itself, although it has no owner. find returns another
// object of the namespace by its String, or nil.
func (o *Object) IsAutomatic(find func(name string) *Object) bool {
	switch {
	case o.String() == "ConfigMap/kube-root-ca.crt":
		return true
	case o.String() == defaultAccount:
		c := o.Clean(nil)
		return len(c.Object) == 3 && len(mapAt(c.Object, "metadata")) == 2 // only the type, the name and the namespace
	case o.kind() == "Endpoints":
		service := find("Service/" + o.GetName())
		return service != nil && len(mapAt(service.Object, "spec", "selector")) > 0
	}
	return false
}

// HasData reports whether the object has content that its controller may not be able to create again.
func (o *Object) HasData() bool { return o.kind() == "Secret" || o.kind() == "PersistentVolumeClaim" }

const defaultAccount = "ServiceAccount/default"

// Caveat returns what the operator must know about creating the object, or "".
func (o *Object) Caveat() string {
	volume, _, _ := unstructured.NestedString(o.Object, "spec", "volumeName")
	switch {
	case o.kind() == "Job.batch" && mapAt(o.Object, "spec")["suspend"] != true:
		return "it had not finished at the time of the backup, and runs again from the start when you create it. " +
			"It may have finished since. To prevent a second run, remove it from the manifest, or set its spec.suspend to true"
	case o.String() == defaultAccount:
		return "Kubernetes also creates it, without your settings. If kubectl reports that it exists, use kubectl apply for its file"
	case o.kind() == "PersistentVolumeClaim" && volume != "":
		return fmt.Sprintf("it waits for the volume %q, whose data is not in etcd. If that volume is Released, remove its spec.claimRef.uid. "+
			"If it is gone, remove volumeName from the manifest to get an empty one", volume)
	}
	return ""
}
