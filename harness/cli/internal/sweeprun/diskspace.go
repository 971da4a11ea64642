package sweeprun

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/container"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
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
// disk well. The hosts count if they are known to share a disk with one of our directories.
func (s *Sweep) checkDiskSpace(ctx context.Context, rt harness.Runtime) error {
	containers, inContainers := rt.(*container.Runtime)
	for _, dir := range []string{os.TempDir(), s.Dir} {
		if rt.Name() == "process" || (inContainers && containers.UsesDiskOf(ctx, dir)) {
			return s.diskNeeds(dir).short()
		}
	}
	return s.diskNeeds("").short()
}

// DiskSpace returns the space that the largest drill needs, and an error if that does not fit. It assumes that the hosts are on
// the disk of the temporary directory.
func (s *Sweep) DiskSpace() (total policy.Size, err error) {
	needs := s.diskNeeds(os.TempDir())
	for _, d := range needs {
		total += policy.Size(d.need)
	}
	return total, needs.short()
}

// copiesOnHosts returns how many copies of the database the machines of a drill hold at once.
func (s *Sweep) copiesOnHosts(p policy.Point) int {
	if !s.isRunbook(p.Procedure) {
		// Each host stores the snapshot and the restored database. One host also keeps its old database.
		return 2*p.Members + 1
	}
	// Each host has the backup, the runbook's copy of it and the restored database. The workstation has the backup.
	copies := 3*p.Members + 1
	if !s.isRestoreOnly(p) {
		return copies + p.Members + 1 // for an older backup
	}
	if s.Plan.Sweep.Runbook.Disaster == "quorum-lost" {
		copies += p.Members / 2 // the survivors keep their old data
	}
	return copies
}

// backupsOf returns how many backups the store of a drill holds at once.
func (s *Sweep) backupsOf(p policy.Point) int {
	if s.isRestoreOnly(p) {
		return 1
	}
	if count := s.Plan.Policy.Retention.Count; count > 0 {
		return min(backupsAtOnce, count+1)
	}
	return backupsAtOnce
}

// diskNeeds returns the space for the largest drill. hostsDir is "" if the hosts' disk is unknown.
func (s *Sweep) diskNeeds(hostsDir string) disks {
	var largest, hosts, backups, datasets int64
	counted := map[dataKind]bool{}
	for _, p := range s.points() {
		size := int64(p.Size)
		largest = max(largest, size)
		each := size
		if s.isRunbook(p.Procedure) && s.isRestoreOnly(p) {
			each += size/16 + walBytes // more than the headroom that the drill requires, so that it does not refuse later
		}
		hosts = max(hosts, int64(s.copiesOnHosts(p))*each+int64(p.Members)*walBytes)
		backups = max(backups, int64(s.backupsOf(p))*size)
		if of := (dataKind{p.Size, p.ValueSize}); !counted[of] && !s.isRestoreOnly(p) && !s.usesSnapshot(p) {
			counted[of] = true
			datasets += size
		}
	}

	disks := disks{}
	dataDir := os.TempDir() // a drill keeps its backups in a private directory there
	if s.KeepData {
		dataDir = s.Dir
	}
	disks.need(s.Dir, datasets, "the datasets")
	store := s.Plan.Policy.Store
	if store != "" {
		disks.need(dataDir, 2*largest, "backups in transit")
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
