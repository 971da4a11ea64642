package preview

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/jobmanifest"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
)

// checkCronJob describes the containers of a CronJob, and warns of the images that are missing.
func (r *review) checkCronJob(ctx context.Context) {
	if r.cluster.Job == nil || r.cluster.Job.InKubernetes == nil {
		return
	}
	job := r.cluster.Job.InKubernetes
	lines := []string{fmt.Sprintf("runs at %q, so %s of writes can be lost", job.Manifests.Schedule().Text(), words.Roughly(job.Interval))}
	for _, c := range job.Manifests.Containers() {
		origin := "from your Docker engine"
		isMissing := r.images.Lacks(ctx, c.Image)
		switch dir := r.cluster.ImageDirs.Of(c.Image); {
		case r.cluster.GetsOurEtcd(c.Image, isMissing):
			origin = "with the drill's etcd"
		case dir != "":
			origin = "from " + dir
		case isMissing:
			r.warn(reports.PlanWarning{Kind: "image", Problem: "your Docker engine lacks the image",
				Hint: realhost.HowToAddImage}, c.Image, c.Spec.At("image").Place())
		}
		lines = append(lines, fmt.Sprintf("%s runs %s %s", c.Name, c.Image, origin))
	}
	r.summarize("CronJob", append(lines, r.checkChanges(job.Manifests)...)...)
}

// checkChanges warns of the drill's changes to a CronJob that could hide a failure. It returns summary lines for the remaining
// changes.
func (r *review) checkChanges(m jobmanifest.Manifests) []string {
	var others []string
	for _, change := range m.Changes() {
		if change.Limits {
			w := reports.PlanWarning{Kind: "ignored", Problem: "the drill does not enforce the CronJob's"}
			w.Hint = "check in your cluster that the job stays within these limits with your real database"
			r.warn(w, change.Field, change.Place)
		} else if !slices.Contains(others, change.Field) {
			others = append(others, change.Field)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(r.cluster.Job.Volumes)) {
		others = append(others, "the storage of the volume "+name)
	}
	if r.cluster.SuppliesCredentials() {
		w := reports.PlanWarning{Kind: "ignored", Problem: "the drill supplies credentials for S3, because the CronJob does not set"}
		w.Hint = "check that the Pod gets credentials in your cluster, from a Secret or from a role"
		r.warn(w, "AWS_ACCESS_KEY_ID", m.Pod().Place())
	}
	return []string{"the drill overrides " + words.And(others), "the drill adds entries to affinity, nodeSelector, env and volumes, and may add a toleration"}
}
