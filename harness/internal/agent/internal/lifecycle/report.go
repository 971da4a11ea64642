package lifecycle

import (
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/staticpod"
)

// RuncReport is a message from the runc wrapper to the agent. It announces that etcd's container is being created, or that a
// container is being signalled or has exited. For a creation, the agent either sends the report back, possibly with changed
// Args and Env, or closes the connection to refuse. The wrapper then reports again with the PID, before etcd runs.
type RuncReport struct {
	ID        string
	Args, Env []string // empty for a signal or an exit
	Dir       string
	Mounts    []staticpod.Mount
	PID       int
}
