//go:build linux

package container

import (
	"context"
	"fmt"
	"os"

	"github.com/moby/moby/api/types/container"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/agent"
	"github.com/etcd-firedrill/firedrill/harness/agent/disk"
	"github.com/etcd-firedrill/firedrill/harness/hint"
)

// Supports returns why hosts cannot have these parts on this machine, nil if they can.
func Supports(parts harness.Faultable) error {
	if _, err := os.Stat(disk.Device); parts.Disk && err != nil && !engineIsApart() {
		return hint.Add(fmt.Errorf("disk faults require FUSE: %w", err), "modprobe fuse")
	}
	return nil
}

// engineIsApart reports whether the engine runs outside our container or machine. It then reports a missing device itself.
func engineIsApart() bool {
	if !mayBeApartFromEngine() {
		return false
	}
	_, err := Available(context.Background())
	return err != nil
}

// faultableEnv returns the environment that tells an agent that its host has faultable parts.
func faultableEnv(parts harness.Faultable) []string {
	if parts == (harness.Faultable{}) {
		return nil
	}
	return []string{agent.FaultableContainer}
}

// equip adds the privileges that faultable parts need. Only a disk needs any: those to mount it.
func equip(h *container.HostConfig, parts harness.Faultable) {
	if parts.Disk {
		h.CapAdd = []string{"SYS_ADMIN"}
		h.SecurityOpt = []string{"apparmor=unconfined"}
		h.Devices = []container.DeviceMapping{{PathOnHost: disk.Device, PathInContainer: disk.Device, CgroupPermissions: "rw"}}
	}
}
