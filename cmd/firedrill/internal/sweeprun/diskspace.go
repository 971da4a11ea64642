package sweeprun

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

const (
	// walBytes is how large the write-ahead log of a member may become.
	walBytes = 128 << 20
	// backupsAtOnce is the maximum number of backups without a retention limit: two before the fault, one after it, and one in
	// progress.
	backupsAtOnce = 4
)

// checkDiskSpace returns an error if the largest drill does not fit on the disks, because etcd does not handle a full
// disk well. hostsDir is "" if it is unknown.
func (s *Sweep) checkDiskSpace(hostsDir string) error { return s.diskNeeds(hostsDir).short() }

// DiskSpace returns the space that the largest drill needs, and an error if that does not fit. It assumes that the hosts are on
// the disk of the temporary directory.
func (s *Sweep) DiskSpace() (total policy.Size, err error) {
	needs := s.diskNeeds(os.TempDir())
	for _, d := range needs {
		total += policy.Size(d.need)
	}
	return total, needs.short()
}

func (s *Sweep) diskNeeds(hostsDir string) disks {
	var largest policy.Size
	var hosts, datasets int64
	counted := map[dataKind]bool{}
	for _, p := range s.points() {
		largest = max(largest, p.Size)
		// Each host stores the snapshot and the restored database. One host also keeps its old database.
		copies := 2*p.Members + 1
		if s.isRunbook(p.Procedure) {
			// With a runbook, each host also keeps its old data and the runbook's copy of the snapshot. The workstation and the
			// backup job have one copy each.
			copies = 4*p.Members + 2
		}
		hosts = max(hosts, int64(copies)*int64(p.Size)+int64(p.Members)*walBytes)
		if of := (dataKind{p.Size, p.ValueSize}); !counted[of] {
			counted[of] = true
			datasets += int64(p.Size)
		}
	}
	backups := backupsAtOnce * int64(largest)
	if count := int64(s.Plan.Policy.Retention.Count); count > 0 {
		backups = min(backups, (count+1)*int64(largest))
	}
	disks := disks{}
	dataDir := s.Dir
	if s.Snapshot != nil {
		dataDir = os.TempDir() // a drill keeps the user's data in a private directory there
	}
	disks.need(dataDir, datasets, "the datasets")
	store := s.Plan.Policy.Store
	if store != "" {
		disks.need(dataDir, 2*int64(largest), "backups in transit")
	}
	if !harness.InS3(store) {
		disks.need(cmp.Or(strings.TrimPrefix(store, "file://"), dataDir), backups, "the backups of a drill")
	}
	if hostsDir != "" {
		disks.need(hostsDir, hosts, "the hosts of a drill")
	}
	return disks
}

// disks maps device numbers to the free and required space on each disk.
type disks map[uint64]*disk

type disk struct {
	dir        string
	free, need int64
	uses       []string
}

// need adds bytes that will be stored in a directory, which may not exist yet.
func (all disks) need(dir string, bytes int64, what string) {
	at, err := filepath.Abs(dir)
	var device unix.Stat_t
	for err == nil && unix.Stat(at, &device) != nil && at != "/" {
		at = filepath.Dir(at)
	}
	var space unix.Statfs_t
	if err != nil || unix.Statfs(at, &space) != nil {
		return // the free space is unknown, so skip the check
	}
	number := uint64(device.Dev) //nolint:unconvert // macOS has another type
	d := all[number]
	if d == nil {
		d = &disk{dir: at, free: int64(space.Bavail * uint64(space.Bsize))}
		all[number] = d
	}
	d.need += bytes
	d.uses = append(d.uses, fmt.Sprintf("%s for %s", policy.Size(bytes), what))
}

// short returns an error for each disk that is too small.
func (all disks) short() error {
	var errs []error
	for _, d := range all {
		if d.free < d.need {
			errs = append(errs, fmt.Errorf("the disk of %s has %s free, but about %s is required: %s",
				d.dir, policy.Size(d.free), policy.Size(d.need), strings.Join(d.uses, ", ")))
		}
	}
	return hint.Add(errors.Join(errs...), "reduce --sizes, --members or --retention-count, or use other disks with --out and TMPDIR")
}
