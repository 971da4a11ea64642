package site

import (
	"context"
	"fmt"
	"path"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/diskspace"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/optional"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

// minFree is the percentage of a disk that a recovery must leave free. Below it a kubelet evicts Pods by default.
const minFree = 10

// describeActiveFault describes an injected fault, or returns "" if it does not affect the host's etcd. A limit on disk capacity counts
// only while the disk is nearly full. An error means that the disk could not be measured.
func (s *Site) describeActiveFault(ctx context.Context, host string, etcd harness.EtcdState, i harness.Impairment) (string, error) {
	if i.Disk != nil && !s.usesFaultyDisk(host, etcd) {
		return "", nil
	}
	meter, ok := s.Hosts.Named(host).(diskspace.Meter)
	if !ok || i.Disk == nil || i.Disk.Capacity == 0 {
		return i.Text, nil
	}
	space, err := meter.DiskSpace(ctx)
	s.Hosts.NoteLost(s.Hosts.Named(host), err)
	if free := space.Capacity - space.Used; err == nil && 100*free < minFree*space.Capacity {
		return fmt.Sprintf("%s has only %s of %s free, and needs %d%%", space.Mount, words.Bytes(free), words.Bytes(space.Capacity), minFree), nil
	}
	return "", err
}

// usesFaultyDisk reports whether etcd may have data on the disk that faults apply to. That is the own disk of the initial
// data directory, if it has one. Otherwise it is harness.DiskMount or, if that directory is elsewhere, its parent.
func (s *Site) usesFaultyDisk(host string, etcd harness.EtcdState) bool {
	installedDir := s.Hosts.DataDir(host).Dir
	disk := harness.DiskMount + "/"
	if own := s.Provider.Member(host).DataDisk; own != "" {
		disk = own + "/"
	} else if !strings.HasPrefix(installedDir, disk) {
		disk = path.Dir(installedDir) + "/"
	}
	return etcd.DataDir == "" || strings.HasPrefix(etcd.DataDir+"/", disk) || strings.HasPrefix(etcd.WALDir+"/", disk)
}

// FilledByFault reports whether a fault explains that there is no space on a host.
func FilledByFault(h harness.Host) bool {
	full, ok := h.(optional.Fillable)
	return ok && full.IsFull()
}
