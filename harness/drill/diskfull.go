package drill

import (
	"fmt"
	"os"
	"slices"
	"syscall"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/record"
)

// noSpace is called when etcd found no space on a host. From the beginning of a recovery by hand on, that is what the
// recovery did. Otherwise this machine's disk is full.
func (d *drill) noSpace(host string) {
	if d.filledByFault(host) {
		return
	}
	if !d.FillsDisks || !d.Marked(harness.ProcedureBegan) {
		d.Broke(host, fmt.Errorf("the disk of host %s: %w", host, syscall.ENOSPC))
		return
	}
	d.trouble.full.Add(1)
	if d.Marked(harness.Collected) || slices.Contains(d.fullDisks(), host) {
		return
	}
	is := harness.FullDisk{Host: host, At: d.Now()}
	d.Update(func(ev *harness.Evidence) { ev.FullDisks = append(ev.FullDisks, is) })
	d.Say(harness.WarningEvent, host, "the disk is full: etcd found %v", syscall.ENOSPC)
}

// filledByFault reports whether a fault has filled the host's file system.
func (d *drill) filledByFault(host string) bool {
	h, ok := d.Host(host).(interface{ IsFull() bool })
	return ok && h.IsFull()
}

// fullDisks returns the hosts whose disks the recovery filled.
func (d *drill) fullDisks() (hosts []string) {
	d.Update(func(ev *harness.Evidence) {
		for _, f := range ev.FullDisks {
			hosts = append(hosts, f.Host)
		}
	})
	return hosts
}

// scratch is the directory under which evidence is sorted to be judged, "" for the usual one. Hosts that are
// processes have their disks there, and a recovery may have filled it.
func (d *drill) scratch() string {
	if len(d.fullDisks()) > 0 || !record.HasRoom(os.TempDir()) {
		return d.Dir
	}
	return ""
}
