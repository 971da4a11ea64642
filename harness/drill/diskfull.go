package drill

import (
	"fmt"
	"os"
	"slices"
	"syscall"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/record"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
)

// noSpace is called when etcd reports a full disk. This is expected if a fault has filled the disk, and is a finding if the
// recovery may have filled it. Otherwise this machine's own disk is full, and the drill is aborted.
func (d *drill) noSpace(host string) {
	if site.FilledByFault(d.site.Hosts.Named(host)) {
		d.recorder.AddFilledDisk(host)
		return
	}
	if !d.mayFillDisks() {
		d.recorder.Broke(host, fmt.Errorf("the disk of host %s: %w", host, syscall.ENOSPC))
		return
	}

	d.noSpaceErrors.Add(1)
	known := slices.ContainsFunc(d.recorder.Evidence().FullDisks, func(f harness.FullDisk) bool { return f.Host == host })
	if known || d.recorder.Marked(harness.Collected) {
		return
	}
	d.recorder.AddFullDisk(harness.FullDisk{Host: host, At: d.recorder.Now()})
	d.recorder.Say(harness.WarningEvent, host, "the disk is full: etcd reported %v", syscall.ENOSPC)
}

// mayFillDisks reports whether a manual recovery has begun. Unlike a documented step, it may fill a disk.
func (d *drill) mayFillDisks() bool {
	return d.plan.kind.manual && d.recorder.Marked(harness.ProcedureBegan)
}

// scratch returns the directory in which evidence is sorted for the checks, or "" for the temporary directory. The hosts of
// the process runtime have their disks in the temporary directory, so a recovery may have filled it.
func (d *drill) scratch() string {
	if len(d.recorder.Evidence().FullDisks) > 0 || !record.HasRoom(os.TempDir()) {
		return d.recorder.Dir
	}
	return ""
}
