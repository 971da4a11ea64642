//go:build linux

package container

import (
	"os"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/owner"
)

// These labels identify the resources that firedrill creates.
const (
	drillLabel   = "firedrill.drill"   // the drill's ID
	ownerLabel   = "firedrill.owner"   // the base directory that contains the drill's lock
	machineLabel = "firedrill.machine" // the machine with that directory, since machines may share an engine
	mountsLabel  = "firedrill.mounts"  // the mount namespace in which that directory can be seen
	imageLabel   = "firedrill.image"   // on images and shared volumes, which belong to no drill
)

// ourName returns the name of a drill's network, which is also the prefix of its container names.
func ourName(drill string) string { return "firedrill-" + drill }

func labels(base, drill string) map[string]string {
	return map[string]string{drillLabel: drill, ownerLabel: base, machineLabel: owner.Machine(), mountsLabel: mountNamespace()}
}

// mountNamespace returns the ID of this process's mount namespace. It differs from the machine's inside a container, or in a
// service with a private /tmp.
func mountNamespace() string {
	name, err := os.Readlink("/proc/self/ns/mnt")
	if err != nil {
		return "unknown"
	}
	return name
}
