package optional

import (
	"context"
	"net"
	"os"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/diskspace"
)

// Dialer is a harness.Host that can open connections from inside the host, and so can also reach ports on its 127.0.0.1.
type Dialer interface {
	Dial(ctx context.Context, address string) (net.Conn, error)
}

// Fillable is a harness.Host whose disk a fault can fill.
type Fillable interface {
	harness.Impairable
	diskspace.Meter
	// IsFull reports whether a fault has left no space on the disk.
	IsFull() bool
}

// Placer is a harness.Host whose disk is directly accessible. Place may hard-link the file into the host, so the file must not
// be used for anything else.
type Placer interface {
	Place(ctx context.Context, path string, mode os.FileMode, file *os.File) error
}

// SlowdownMeter is a harness.Host that runs slowdown.Measure among its own processes.
type SlowdownMeter interface {
	Slowdown(ctx context.Context) (factor int, err error)
}

// PrivateRuntime is a harness.Runtime that can keep other users and machines away from a rack's hosts.
type PrivateRuntime interface {
	BuildPrivate(ctx context.Context, drill string) (PrivateRack, error)
}

// PrivateRack is a harness.Rack whose hosts can be reached only at their ClientAddress, and only by this user.
type PrivateRack interface {
	harness.Rack
	// Exposure returns why other users can reach the hosts nevertheless, with a hint, or nil.
	Exposure(ctx context.Context) error
}

// ErasingRack is a harness.Rack that can erase the disks of its hosts if the harness dies.
type ErasingRack interface {
	// EraseIfAbandoned turns that on. It must be called before the first host is provisioned.
	EraseIfAbandoned() error
}

// EraseIfAbandoned calls that method of an ErasingRack, and does nothing for other racks.
func EraseIfAbandoned(rack harness.Rack) error {
	if erasing, ok := rack.(ErasingRack); ok {
		return erasing.EraseIfAbandoned()
	}
	return nil
}

// MovingRack is a harness.Rack that gives a new address to a host that is off.
type MovingRack interface {
	Move(ctx context.Context, host string) error
}

// Mover is a harness.Strike that powers hosts off, and on again at new addresses.
type Mover interface {
	Move(ctx context.Context, hosts []harness.Host) error
}

// Expirer is a harness.Strike with access to the cluster's CA, so that it can issue expired certificates.
type Expirer interface {
	ExpireCertificates(ctx context.Context, h harness.Host) error
}

// DeletionRecorder is a harness.Strike that records a deletion of keys.
type DeletionRecorder interface {
	SetDeletion(harness.Deletion)
}

// QuotaFiller is a harness.Strike that has a client with the cluster's TLS and login, with which it can fill the storage quota.
type QuotaFiller interface {
	// ReducesQuota reports whether the drill reduces the quota. FillQuota is only for such a drill.
	ReducesQuota() bool
	FillQuota(ctx context.Context, through harness.Host, key string) error
}

// Paced is a harness.Recovered whose members need extra time, because of their settings or the size of their data.
type Paced interface {
	ExtraTime() time.Duration
}

// ManuallyStarted is a harness.Recovered that knows the hosts on which an operator has always had to start etcd after a reboot.
type ManuallyStarted interface {
	NeedsManualStart(host string) bool
}

// localDisk is a harness.Runtime that knows whether its hosts use the disk of a local directory.
type localDisk interface {
	UsesDiskOf(ctx context.Context, dir string) bool
}

// UsesTempDisk reports whether the hosts of a runtime are known to use the disk of the temporary directory.
func UsesTempDisk(ctx context.Context, rt harness.Runtime) bool {
	if engine, ok := rt.(localDisk); ok {
		return engine.UsesDiskOf(ctx, os.TempDir())
	}
	return rt.Name() == "process"
}

// StartCounter is a harness.Host that can reset the counts of starts and exits in its harness.EtcdState.
type StartCounter interface {
	ForgetStarts(ctx context.Context) error
}
