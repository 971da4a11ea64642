package agent

import (
	"context"
	"io"
)

// Power is the interface through which a runtime starts, stops and addresses one machine. Its errors need not name the host,
// because Host adds the name.
type Power interface {
	// PeerAddress is an IP address by which other hosts of the rack reach this one.
	PeerAddress() string
	// ClientAddress is host:port by which the harness reaches this host's etcd.
	ClientAddress() string
	// PowerOn boots the machine with its existing disk and assigned addresses, and returns a connection to its agent. A blocked
	// read returns when the agent dies or the connection is closed.
	PowerOn(ctx context.Context) (session io.ReadWriteCloser, err error)
	// PowerOff simulates a power failure, and returns when all processes have exited. It returns nil if the machine is already
	// off.
	PowerOff(ctx context.Context) error
	// Destroy removes the machine and its disk. It returns nil if the machine is already destroyed.
	Destroy(ctx context.Context) error
}
