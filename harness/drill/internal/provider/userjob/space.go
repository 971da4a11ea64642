package userjob

import (
	"context"
	"path"

	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
)

// isDiskFull reports whether a host has too little space for a backup, on Docker's disk or in a directory of the job.
func (j *Job) isDiskFull(ctx context.Context, host string) bool {
	h, ok := j.hostNamed(ctx, host)
	if !ok {
		return false
	}
	machine := h.machine

	dirs := []string{"/tmp"}
	for _, location := range j.cluster.Job.Files {
		// A disk that the disaster has filled would be full in production too.
		if path.IsAbs(location) && !site.FilledByFault(machine) {
			dirs = append(dirs, location)
		}
	}
	return site.LacksSpace(ctx, machine, site.SpaceForBackup(j.site.Recorder.Evidence().Before), dirs...)
}
