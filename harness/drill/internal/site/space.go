package site

import (
	"context"
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/diskspace"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

// leastFree is the percentage of a disk that a recovery must leave free. Below it a kubelet evicts Pods by default.
const leastFree = 10

// inForce describes an impairment, or returns "" if it does not affect the host's etcd. A capacity does so only while the
// disk is nearly full. The error says why the disk could not be measured.
func (hs *Hosts) inForce(ctx context.Context, host string, etcd harness.EtcdState, i harness.Impairment) (string, error) {
	if i.Disk != nil && !hs.usesFaultyDisk(host, etcd) {
		return "", nil
	}
	meter, ok := hs.Named(host).(diskspace.Meter)
	if !ok || i.Disk == nil || i.Disk.Capacity == 0 {
		return i.Text, nil
	}
	space, err := meter.DiskSpace(ctx)
	hs.NoteLost(hs.Named(host), err)
	if free := space.Capacity - space.Used; err == nil && 100*free < leastFree*space.Capacity {
		return fmt.Sprintf("%s has only %s of %s free, and needs %d%%", space.Mount, words.Bytes(free), words.Bytes(space.Capacity), leastFree), nil
	}
	return "", err
}

// FilledByFault reports whether a fault explains that there is no space on a host.
func FilledByFault(h harness.Host) bool {
	full, ok := h.(interface{ IsFull() bool })
	return ok && full.IsFull()
}
