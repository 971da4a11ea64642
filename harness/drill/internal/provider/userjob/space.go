package userjob

import (
	"context"
	"path"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
)

// isDiskFull reports whether a host has too little space for a backup, on Docker's disk or in a directory of the job.
func (j *Job) isDiskFull(ctx context.Context, host string) bool {
	isBucket := func(location string) bool { return !path.IsAbs(location) }
	dirs := slices.DeleteFunc(slices.Clone(j.cluster.Job.Files), isBucket)
	needed := site.SpaceForBackup(j.site.Recorder.Evidence().Before)
	return slices.ContainsFunc(j.hosts(ctx), func(h jobHost) bool {
		return h.machine.Name() == host && site.LacksSpace(ctx, h.machine, needed, append(dirs, "/tmp")...)
	})
}
