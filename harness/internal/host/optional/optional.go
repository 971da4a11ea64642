package optional

import (
	"context"
	"os"

	"github.com/etcd-firedrill/firedrill/harness"
)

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
