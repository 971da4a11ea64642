package userjob

import (
	"context"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/provider/userjob/jobtrace"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// scheduler starts one kind of job, as cron, systemd or Kubernetes would.
type scheduler interface {
	// equip installs what the job needs besides its files, such as images. It is called again when hosts may have been
	// replaced.
	equip(context.Context) error
	// timeout bounds a run on a small database, with its share of equip.
	timeout() time.Duration
	// schedule returns the job's schedule, or nil if it has none. It is called before the first run.
	schedule(context.Context) (*harness.BackupSchedule, error)
	// prepare does the part of a run that needs etcd. start runs the job with these further variables, and returns when
	// it has ended.
	prepare(ctx context.Context, env ...string) (start func() []result)
	// trace runs the job once more after it has failed on a host.
	trace(context.Context, jobHost) (jobtrace.Run, error)
	// pruning returns the line to report if the job on a host destroys its backups.
	pruning(host string) jobLine
	// confirm checks a dependency that a failed run reported as missing, and sets Confirmed or OffPath if either applies.
	confirm(context.Context, jobHost, result, harness.Sighting) (harness.Sighting, error)
}

func schedulerOf(s *site.Site, cluster *layout.Cluster) scheduler {
	if cluster.Job.InKubernetes != nil {
		return newInKubernetes(s, cluster)
	}
	return &onHosts{site: s, cluster: cluster, starter: starterOf(cluster.Job)}
}

func starterOf(job *layout.BackupJob) starter {
	switch {
	case job.Timer != "":
		return &timer{name: job.Timer}
	case job.Cron != "":
		return cron{job}
	}
	return command{}
}
