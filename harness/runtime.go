package harness

import (
	"context"
	"io"
)

// Runtime creates the hosts of a drill, as processes, containers or Kubernetes Pods.
type Runtime interface {
	// Name is "process", "container" or "kubernetes".
	Name() string
	// Build returns an empty rack for one cluster. Everything that the rack creates carries the ID of the drill. The
	// rack holds the lock by which `firedrill clean` knows that the drill is still running.
	Build(ctx context.Context, drill string) (Rack, error)
}

// Rack is the hosts of one cluster, on a network of their own.
type Rack interface {
	// Provision creates a new host, powers it on and returns once its agent answers. With the name of a destroyed host it gets
	// that host's addresses and an empty disk.
	Provision(ctx context.Context, spec HostSpec) (Host, error)
	// HowToEnter returns the command that opens a shell on a host that was kept for debugging, such as "docker exec …" or
	// "chroot …".
	HowToEnter(host string) string
	// Close destroys all hosts and other resources of the rack. If keep is true, it leaves containers in place, because they
	// can outlive this process.
	Close(ctx context.Context, keep bool) error
}

// HostSpec describes a host that a rack should provision.
type HostSpec struct {
	Name string // a DNS label: lower-case letters, digits and "-", unique in the rack
	// Event is called for everything that happens on the host, one call at a time, in order. It must not block. nil means
	// events are dropped.
	Event func(HostEvent)
	// Log receives etcd's own log as it is written. nil means it is dropped.
	Log io.Writer
	// Faultable are the parts that can be impaired. A runtime that cannot build them returns an error.
	Faultable Faultable
}
