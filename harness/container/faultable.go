//go:build linux

package container

import (
	"fmt"
	"os"

	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/client"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/agent"
	"github.com/etcd-firedrill/firedrill/harness/agent/disk"
)

// Supports returns why hosts cannot have these parts on this machine, nil if they can.
func Supports(parts harness.Faultable) error {
	if _, err := os.Stat(disk.Device); parts.Disk && err != nil {
		return fmt.Errorf("disks that can fail need FUSE: %w\nhint: modprobe fuse", err)
	}
	return nil
}

// equipped returns a container with what its faultable parts need. Only a disk needs privileges: those to mount it.
func equipped(parts harness.Faultable, c client.ContainerCreateOptions) client.ContainerCreateOptions {
	if parts != (harness.Faultable{}) {
		c.Config.Env = []string{agent.FaultableContainer}
	}
	if parts.Disk {
		c.HostConfig.CapAdd, c.HostConfig.SecurityOpt = []string{"SYS_ADMIN"}, []string{"apparmor=unconfined"}
		c.HostConfig.Devices = []container.DeviceMapping{{PathOnHost: disk.Device, PathInContainer: disk.Device, CgroupPermissions: "rw"}}
	}
	return c
}
