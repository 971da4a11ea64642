package fault

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// onDisk is embedded by faults of the disk.
type onDisk struct{}

// Needs requires hosts that support disk faults.
func (onDisk) Needs() harness.Faultable { return harness.Faultable{Disk: true} }

// FailDisk makes writes to a disk fail. Reads still work.
type FailDisk struct {
	onDisk
	Who  harness.Selector
	With harness.DiskError
}

func (f FailDisk) String() string {
	switch f.With {
	case harness.NoSpace:
		return "fill the file system of " + f.Who.Words()
	case harness.ReadOnly:
		return fmt.Sprintf("make the file system of %s read-only", f.Who.Words())
	}
	return fmt.Sprintf("make disk writes on %s fail with I/O errors", f.Who.Words())
}

// Inject makes the disk fail, with input/output errors unless With says otherwise.
func (f FailDisk) Inject(ctx context.Context, s harness.Strike) ([]string, error) {
	return impair(ctx, s, f, f.Who, harness.Impairment{Disk: &harness.DiskFault{Error: cmp.Or(f.With, harness.IOError)}})
}

// SlowWrites adds time to each write.
type SlowWrites struct {
	onDisk
	Who harness.Selector
	By  time.Duration
}

func (f SlowWrites) String() string {
	return fmt.Sprintf("delay each disk write on %s by %v", f.Who.Words(), f.By)
}

// Inject slows the disk.
func (f SlowWrites) Inject(ctx context.Context, s harness.Strike) ([]string, error) {
	return impair(ctx, s, f, f.Who, harness.Impairment{Disk: &harness.DiskFault{WriteDelay: f.By}})
}

// SlowSync adds time to each fsync and fdatasync of a file.
type SlowSync struct {
	onDisk
	Who harness.Selector
	By  time.Duration
}

func (f SlowSync) String() string {
	return fmt.Sprintf("delay each fsync on %s by %v", f.Who.Words(), f.By)
}

// Inject slows the disk.
func (f SlowSync) Inject(ctx context.Context, s harness.Strike) ([]string, error) {
	return impair(ctx, s, f, f.Who, harness.Impairment{Disk: &harness.DiskFault{SyncDelay: f.By}})
}

// CutPower is PowerOff for hosts whose disks lose what was not synced.
type CutPower struct {
	onDisk
	Who harness.Selector
}

func (f CutPower) String() string {
	return fmt.Sprintf("simulate a power failure on %s: unsynced writes are lost", f.Who.Words())
}

// Inject powers the hosts off. It refuses a host with an ordinary disk, which would lose nothing.
func (f CutPower) Inject(ctx context.Context, s harness.Strike) ([]string, error) {
	return onEachHost(ctx, s, f, f.Who, func(ctx context.Context, h harness.Host) error {
		if host, ok := h.(harness.Impairable); !ok || !host.Faultable().Disk {
			return hint.Add(errors.New("the host was not built for this fault, so it would keep unsynced writes"),
				"set HostSpec.Faultable.Disk, or use PowerOff")
		}
		return h.PowerOff(ctx)
	})
}
