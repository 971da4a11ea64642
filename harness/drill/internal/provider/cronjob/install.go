package cronjob

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout/jobmanifest"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// never is a valid schedule that never fires (February 31). The drill starts each run itself, and keeps the user's value of
// spec.suspend.
const never = "0 0 31 2 *"

// Install creates the CronJob and its objects.
func (r *Runner) Install(ctx context.Context) error {
	namespace := r.manifests.Namespace()
	objects, err := r.ownObjects(ctx)
	if err != nil {
		return err
	}
	for _, o := range r.manifests.Others {
		if !r.replaces(o) {
			objects = append(objects, o.Fields(namespace))
		}
	}
	if err := r.apply(ctx, objects...); err != nil {
		return err
	}
	// The API server validates the user's own text, and fills in the defaults.
	text, err := r.kubectl(ctx, []any{r.manifests.CronJob.Fields(namespace)}, "create", "--dry-run=server", "--output=json", "--filename=-")
	if refusal, ok := errors.AsType[*Obstacle](err); ok {
		refusal.Place = r.manifests.CronJob.Top.Place()
	}
	if err != nil {
		return err
	}
	var cronJob batchv1.CronJob
	if err := json.Unmarshal([]byte(text), &cronJob); err != nil {
		return err
	}
	pod := &cronJob.Spec.JobTemplate.Spec.Template.Spec
	r.noteAssumptions(pod)
	r.fit(pod) // a runbook may start the job too
	cronJob.UID = ""
	cronJob.Spec.Schedule = never
	return r.apply(ctx, cronJob)
}

// ownObjects returns the objects that the drill adds: the namespace, the defaults, and those for backup-job.secrets and
// backup-job.volumes.
func (r *Runner) ownObjects(ctx context.Context) ([]any, error) {
	defaults, err := r.defaults(ctx)
	if err != nil {
		return nil, err
	}
	objects := []any{r.object("Namespace", r.manifests.Namespace(), "spec", fields{}), defaults}
	for name, files := range r.cluster.Job.Secrets {
		data := map[string][]byte{}
		for key, file := range files {
			content, err := sh(ctx, r.site.Hosts.Present()[0], nil, `cat -- "$1"`, file)
			if _, failed := errors.AsType[exitError](err); failed {
				return nil, &Obstacle{Reason: "the Secret " + name + " could not be created", Doubt: "the drill's hosts lack " + file}
			} else if err != nil {
				return nil, err
			}
			data[key] = []byte(content)
		}
		objects = append(objects, r.object(jobmanifest.Secret, name, "data", data))
	}
	for claim, dir := range r.claims() {
		modes := []string{"ReadWriteMany"}
		size := fields{"storage": "1Ti"}
		volume := "firedrill-" + claim
		objects = append(objects,
			r.object("PersistentVolume", volume, "spec", fields{"accessModes": modes, "capacity": size, "hostPath": fields{"path": dir}}),
			r.object(jobmanifest.Claim, claim, "spec", fields{"accessModes": modes, "resources": fields{"requests": size}, "storageClassName": "", "volumeName": volume}))
	}
	return objects, nil
}

// claims returns the directories in backup-job.volumes, by claim name.
func (r *Runner) claims() map[string]string {
	dirs := map[string]string{}
	for name, dir := range r.cluster.Job.Volumes {
		dirs[r.claimOf(name)] = dir
	}
	return dirs
}

// claimOf returns the claim of a volume. A volume of another type, such as nfs, gets a claim of its own name.
func (r *Runner) claimOf(name string) string {
	volume, _ := r.manifests.Volume(name) // layout has checked the name
	if claim := volume.At("persistentVolumeClaim", "claimName").Text(); claim != "" {
		return claim
	}
	return name
}

// replaces reports whether ownObjects has an object in the place of this one.
func (r *Runner) replaces(o jobmanifest.Object) bool {
	return (o.Kind == jobmanifest.Secret && r.cluster.Job.Secrets[o.Name] != nil) || (o.Kind == jobmanifest.Claim && r.claims()[o.Name] != "")
}

// noteAssumptions records each way in which the drill helps the Pod and a production cluster might not.
func (r *Runner) noteAssumptions(pod *corev1.PodSpec) {
	var changed []string
	for _, change := range r.manifests.Changes() {
		if !slices.Contains(changed, change.Field) {
			changed = append(changed, change.Field)
		}
	}
	assume := r.site.Recorder.AddAssumption
	assume("other values for the CronJob's %s", words.And(changed))
	if r.cluster.SuppliesCredentials() {
		assume("credentials for S3, which the CronJob does not set")
	}

	if !selectsNodes(pod) {
		assume("a control plane node for the CronJob, which selects none")
	}
	for _, name := range slices.Sorted(maps.Keys(r.cluster.Job.Volumes)) {
		assume("the volume %s at %s on every host, even while Kubernetes is down", name, r.cluster.Job.Volumes[name])
	}
}
