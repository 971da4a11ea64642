package site

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// minFree is the percentage of a disk that a recovery must leave free. Below it a kubelet evicts Pods by default.
const minFree = 10

// describeActiveFault describes an injected fault, or returns "" if it does not affect the host's etcd. A limit on disk capacity counts
// only while the disk is nearly full. An error means that the disk could not be measured.
func (s *Site) describeActiveFault(ctx context.Context, host string, etcd harness.EtcdState, i harness.Impairment) (string, error) {
	if i.Disk != nil && !s.usesFaultyDisk(host, etcd) {
		return "", nil
	}
	meter, ok := s.Hosts.Named(host).(harness.Impairable)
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

// usesFaultyDisk reports whether etcd may have data on the disk that faults apply to.
func (s *Site) usesFaultyDisk(host string, etcd harness.EtcdState) bool {
	return etcd.DataDir == "" || s.isOnFaultyDisk(host, etcd.DataDir) || s.isOnFaultyDisk(host, etcd.WALDir)
}

func (s *Site) isOnFaultyDisk(host, dir string) bool {
	return strings.HasPrefix(dir+"/", cmp.Or(s.Provider.Member(host).FaultableDisk, harness.DiskMount)+"/")
}

// recordDurableDirs records etcd's present and initial directories that keep their unsynced writes when the power is cut,
// although the hosts have disks that lose them.
func (s *Site) recordDurableDirs(host string, etcd harness.EtcdState) {
	if !s.Cluster.Faultable.Disk {
		return
	}
	installed := s.Hosts.DataDir(host)
	for _, dir := range []string{installed.Dir, installed.WAL, etcd.DataDir, etcd.WALDir} {
		dir = strings.TrimSuffix(dir, "/member/wal") // the data directory stands for its log
		if dir != "" && !s.isOnFaultyDisk(host, dir) {
			s.Recorder.AddAssumption("a power failure loses no writes in %s, which is outside the disk that can fail", dir)
		}
	}
}

// FilledByFault reports whether a fault explains that there is no space on a host.
func FilledByFault(h harness.Host) bool {
	full, ok := h.(harness.Impairable)
	return ok && full.IsFull()
}
