package workstation

import (
	"context"

	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
)

// recordEngineDisk records whether a runbook may have failed because Docker's disk has filled up since its start. It measures on
// the workstation, whose disk no fault affects.
func (r *runner) recordEngineDisk(ctx context.Context) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), stopLimit)
	defer cancel()
	recorder := r.procedure.Recorder
	h, err := r.workstation.machine(ctx, "")
	if err == nil && site.LacksSpace(ctx, h, site.SpaceForRestore(recorder.Evidence().Before)) {
		recorder.SetEngineDiskFull()
	}
}
