package manifest

import (
	"slices"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
)

// Clean removes the fields that Kubernetes sets. definition is that of a custom resource, or nil.
//
// Owner references are removed too: a restored owner has a new UID, so the garbage collector would delete the object again.
func (o *Object) Clean(definition *Object) {
	metadata := mapAt(o.Object, "metadata")
	annotations := mapAt(metadata, "annotations")
	spec := mapAt(o.Object, "spec")
	remove(metadata, "uid", "resourceVersion", "generation", "creationTimestamp", "deletionTimestamp", "deletionGracePeriodSeconds",
		"selfLink", "ownerReferences")
	if definition == nil || !definition.statusIsData(o.GroupVersionKind().Version) {
		delete(o.Object, "status")
	}

	switch o.Kind() {
	case "Namespace":
		delete(o.Object, "spec")
		delete(mapAt(metadata, "labels"), corev1.LabelMetadataName)
	case "Pod":
		delete(spec, "ephemeralContainers")
		if !o.Chose("f:nodeName") {
			delete(spec, "nodeName")
		}
	case "PersistentVolumeClaim": // spec.volumeName stays, because the claim would otherwise get an empty volume
		remove(annotations, "pv.kubernetes.io/bind-completed", "pv.kubernetes.io/bound-by-controller", "volume.kubernetes.io/selected-node")
	case "PersistentVolume":
		remove(mapAt(spec, "claimRef"), "uid", "resourceVersion")
	case "Secret":
		if o.isToken() { // the token names the account's old UID
			delete(annotations, corev1.ServiceAccountUIDKey)
			delete(mapAt(o.Object, "data"), corev1.ServiceAccountTokenKey)
		}
	case "Job.batch":
		if spec["manualSelector"] != true {
			delete(spec, "selector")
			remove(mapAt(metadata, "labels"), "controller-uid", batchv1.ControllerUidLabel)
			remove(mapAt(spec, "template", "metadata", "labels"), "controller-uid", batchv1.ControllerUidLabel)
		}
	case "Deployment.apps":
		delete(annotations, "deployment.kubernetes.io/revision")
	}

	for _, name := range []string{"labels", "annotations"} {
		if len(mapAt(metadata, name)) == 0 {
			delete(metadata, name)
		}
	}
}

func (o *Object) isToken() bool {
	return o.Kind() == "Secret" && o.Object["type"] == string(corev1.SecretTypeServiceAccountToken)
}

// IsFinished reports whether the object is a Job or a Pod that has ended. It would run again if it was created.
func (o *Object) IsFinished() bool {
	status := mapAt(o.Object, "status")
	switch o.Kind() {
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
		c := &Object{Unstructured: *o.DeepCopy()}
		c.Clean(nil)
		return len(c.Object) == 3 && len(c.Map("metadata")) == 2 // only the type, the name and the namespace
	case o.Kind() == "Endpoints":
		service := find("Service/" + o.GetName())
		return service != nil && len(mapAt(service.Object, "spec", "selector")) > 0
	}
	return false
}

// MayRunAgain reports whether creating the object may repeat work that was meant to be done once. An operator records in the
// status of a custom resource that it has done a request, in a form that only it knows. definition is as for Clean.
func (o *Object) MayRunAgain(definition *Object) bool {
	kind := o.GroupVersionKind()
	switch o.Kind() {
	case "Job.batch":
		return o.Map("spec")["suspend"] != true
	case "Pod":
		policy := corev1.RestartPolicy(o.Text("spec", "restartPolicy"))
		return policy == corev1.RestartPolicyNever || policy == corev1.RestartPolicyOnFailure
	case definitionKind:
		return false
	}
	status, isMap := o.Object["status"].(map[string]any)
	hasStatus := len(status) > 0 || (!isMap && o.Object["status"] != nil)
	if definition == nil {
		return hasStatus && !scheme().IsGroupRegistered(kind.Group)
	}
	return hasStatus && !definition.statusIsData(kind.Version)
}

const defaultAccount = "ServiceAccount/default"

// Caveats returns what the operator must know about creating the object. Call it before Clean.
func (o *Object) Caveats() (caveats []string) {
	if o.HasUnknownFields {
		caveats = append(caveats, "it loses fields that this firedrill does not know. A newer firedrill, or its key with --prefix, restores them")
	}
	switch {
	case o.isToken():
		caveats = append(caveats, "it gets a new token, and the old one is no longer valid. Give the new one to its clients")
	case o.Kind() == "Service" && len(o.List("status", "loadBalancer", "ingress")) > 0:
		caveats = append(caveats, "it gets a new load balancer. Compare its external address with your DNS records")
	}
	return caveats
}
