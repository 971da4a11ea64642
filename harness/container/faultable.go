//go:build linux

package container

import (
	"context"
	"fmt"
	"os"

	"github.com/moby/moby/api/types/container"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/disk"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// Supports returns an error if this machine cannot inject the kinds of faults that parts selects.
func Supports(parts harness.Faultable) error {
	if _, err := os.Stat(disk.Device); parts.Disk && err != nil && !engineIsApart() {
		return hint.Add(fmt.Errorf("disk faults require FUSE: %w", err), "modprobe fuse")
	}
	return nil
}

// engineIsApart reports whether the engine runs outside firedrill's container or machine. Its devices then cannot be checked
// from here, and the engine itself reports a missing one.
func engineIsApart() bool {
	if !mayBeApartFromEngine() {
		return false
	}
	_, err := Available(context.Background())
	return err != nil
}

// faultableEnv returns the environment variables that enable network and disk faults in the agent.
func faultableEnv(parts harness.Faultable) []string {
	if parts == (harness.Faultable{}) {
		return nil
	}
	return []string{agent.FaultableContainer}
}

// allowFaults grants the privileges that fault injection requires. Only disk faults require any, to mount a FUSE file system.
func allowFaults(h *container.HostConfig, parts harness.Faultable) {
	if parts.Disk {
		h.CapAdd = []string{"SYS_ADMIN"}
		h.SecurityOpt = []string{"apparmor=unconfined"}
		h.Devices = []container.DeviceMapping{{PathOnHost: disk.Device, PathInContainer: disk.Device, CgroupPermissions: "rw"}}
	}
}
