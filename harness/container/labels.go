//go:build linux

package container

import (
	"os"

	"github.com/etcd-firedrill/firedrill/harness/owner"
)

// Labels of everything that is ours.
const (
	drillLabel   = "firedrill.drill"   // the drill's ID
	ownerLabel   = "firedrill.owner"   // the base directory under which the drill's lock is
	machineLabel = "firedrill.machine" // the machine that directory is on: engines are shared
	mountsLabel  = "firedrill.mounts"  // the mount namespace in which that directory can be seen
	imageLabel   = "firedrill.image"   // on images and shared volumes, which belong to no drill
)

// ourName is the name of a drill's network, and begins those of its containers.
func ourName(drill string) string { return "firedrill-" + drill }

func labels(base, drill string) map[string]string {
	return map[string]string{drillLabel: drill, ownerLabel: base, machineLabel: owner.Machine(), mountsLabel: theseMounts()}
}

// theseMounts is our mount namespace. A container, and a service with a /tmp of its own, has another than the machine.
func theseMounts() string {
	name, err := os.Readlink("/proc/self/ns/mnt")
	if err != nil {
		return "unknown"
	}
	return name
}
