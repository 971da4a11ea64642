package jobmanifest

import (
	"slices"
)

// Change is a CronJob field that a drill ignores or overrides. Package cronjob makes these changes.
type Change struct {
	Field, Place string
	// Limits is true if the field can make Kubernetes stop or reject the job. A drill would miss such a failure.
	Limits bool
}

// Changes returns the fields that the manifests set, and that a drill changes or ignores.
func (m Manifests) Changes() (changes []Change) {
	add := func(parent Value, prefix string, limits bool, keys ...string) {
		for _, key := range keys {
			if slices.Contains(parent.Keys(), key) {
				changes = append(changes, Change{Field: prefix + key, Place: parent.At(key).Place(), Limits: limits})
			}
		}
	}

	cronJob := m.CronJob.Top.At("spec")
	job := cronJob.At("jobTemplate", "spec")
	add(cronJob, "", true, "startingDeadlineSeconds")
	add(job, "", true, "activeDeadlineSeconds")
	add(m.Pod(), "", true, "activeDeadlineSeconds")
	add(cronJob, "", false, "schedule", "timeZone", "concurrencyPolicy")
	add(job, "", false, "backoffLimit", "ttlSecondsAfterFinished")
	add(m.Pod(), "", false, "dnsPolicy", "dnsConfig", "imagePullSecrets", "terminationGracePeriodSeconds")

	for _, c := range m.Containers() {
		for _, kind := range []string{"limits", "requests"} {
			resources := c.Spec.At("resources", kind)
			add(resources, "resources."+kind+".", kind == "limits", resources.Keys()...)
		}
		add(c.Spec, "", false, "imagePullPolicy")
	}
	return changes
}

// SetsVariable reports whether a container gets a variable by env, or by envFrom from one of the manifests.
func (m Manifests) SetsVariable(name string) bool {
	for _, c := range m.Containers() {
		if slices.ContainsFunc(c.Spec.At("env").Items(), func(v Value) bool { return v.At("name").Text() == name }) {
			return true
		}
		for _, source := range c.Spec.At("envFrom").Items() {
			for kind, key := range map[string]string{Secret: "secretRef", ConfigMap: "configMapRef"} {
				o, found := m.Find(kind, source.At(key, "name").Text())
				if found && slices.Contains(append(o.Top.At("data").Keys(), o.Top.At("stringData").Keys()...), name) {
					return true
				}
			}
		}
	}
	return false
}
