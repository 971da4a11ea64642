package sweeprun

import (
	"cmp"
	"errors"
	"fmt"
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
	// backupsAtOnce is how many backups exist at a time without a retention: two are taken
	// before the strike, one more after it, and another may be in progress.
	backupsAtOnce = 4
)

// checkDiskSpace returns an error if the largest drill does not fit on the disks, because etcd does not handle a full
// disk well. hostsDir is "" if it is unknown.
func (s *Sweep) checkDiskSpace(hostsDir string) error {
	var largest policy.Size
	var hosts, datasets int64
	counted := map[dataKind]bool{}
	for _, p := range s.points() {
		largest = max(largest, p.Size)
		// Each host has the snapshot and the database restored from it, one also the old database.
		hosts = max(hosts, int64(p.Members)*(2*int64(p.Size)+walBytes)+int64(p.Size))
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
	disks.need(s.Dir, datasets, "the datasets")
	store := s.Plan.Policy.Store
	if store != "" {
		disks.need(s.Dir, 2*int64(largest), "backups on their way")
	}
	if !harness.InS3(store) {
		disks.need(cmp.Or(strings.TrimPrefix(store, "file://"), s.Dir), backups, "the backups of a drill")
	}
	if hostsDir != "" {
		disks.need(hostsDir, hosts, "the hosts of a drill")
	}
	return disks.short()
}

// disks are the needs of each disk, by its device number.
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
		return // unknown, so nothing is refused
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
			errs = append(errs, fmt.Errorf("the disk of %s has %s left, and about %s are needed: %s", d.dir, policy.Size(d.free), policy.Size(d.need), strings.Join(d.uses, ", ")))
		}
	}
	return hint.Add(errors.Join(errs...), "smaller --sizes, fewer --members or a smaller --retention-count; or other disks, by --out and TMPDIR")
}
