package sweeprun

import (
	"cmp"
	"context"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/container"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/hardware"
	"github.com/etcd-firedrill/firedrill/harness/process"
	"github.com/etcd-firedrill/firedrill/harness/sweep"
)

// measureDisk records the speed of the hosts' disk before the first drill. Docker's data directory is not writable, so for
// containers it measures the sweep's directory instead, and records whether both are on the same disk. It does nothing for
// pods, whose disks are remote.
func (s *Sweep) measureDisk(ctx context.Context, book *sweep.Book, rt harness.Runtime, hostsDir string) error {
	containers, inContainers := rt.(*container.Runtime)
	_, asProcesses := rt.(*process.Runtime)
	if !asProcesses && !inContainers {
		return nil
	}
	if stored := book.Result(); stored.DiskSpeed != nil || len(stored.Runs) > 0 {
		return nil
	}

	speed, err := hardware.MeasureDisk(ctx, cmp.Or(hostsDir, s.Dir))
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	if err != nil {
		s.Console.Say("warning: %s; the result will not state the speed of the disk", harness.Printable(err.Error()))
		return nil
	}
	speed.OfHosts = asProcesses || containers.UsesDiskOf(ctx, s.Dir)
	return book.SetDiskSpeed(speed)
}
