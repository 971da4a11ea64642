package site

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// logSpace is the room for a new write-ahead log: a segment of 64 MB, and the next one, which etcd allocates in advance
// (server/storage/wal/file_pipeline.go).
const logSpace = 128 << 20

// spareSpace allows for the growth of a small database since it was measured.
const spareSpace = 4 << 20

// measureDeadline limits a measurement, because a fault may have stalled the disk.
const measureDeadline = 10 * time.Second

// SpaceForBackup returns the bytes for a snapshot of the largest database, and for one copy of it.
func SpaceForBackup(members []harness.MemberView) int64 {
	return 2*largestDatabase(members) + spareSpace
}

// SpaceForRestore returns the bytes that one member needs for a snapshot, a restored database and a new log.
func SpaceForRestore(members []harness.MemberView) int64 {
	return 2*largestDatabase(members) + logSpace
}

func largestDatabase(members []harness.MemberView) (size int64) {
	for _, v := range members {
		size = max(size, v.DBSize)
	}
	return size
}

// FreeSpace returns the bytes that an ordinary user can still write in a system container. It measures the disk of the container
// engine and the disks of those dirs that exist, and returns the lowest result.
func FreeSpace(ctx context.Context, h harness.Host, dirs ...string) (int64, error) {
	var script strings.Builder
	script.WriteString("stat --file-system --format '%a %S' /var/lib")
	for _, dir := range dirs {
		script.WriteString(" " + words.Quote(dir))
	}
	out, err := h.Run(ctx, script.String())
	if err != nil {
		return 0, err
	}

	var free []int64
	for line := range strings.SplitSeq(strings.TrimSpace(out.Stdout), "\n") {
		var blocks, blockSize int64
		if _, err := fmt.Sscan(line, &blocks, &blockSize); err != nil {
			return 0, fmt.Errorf("stat on %s printed %q: %w", h.Name(), out.Stdout+out.Stderr, err)
		}
		free = append(free, blocks*blockSize)
	}
	return slices.Min(free), nil
}

// LacksSpace reports whether FreeSpace is less than needed. A disk that cannot be measured is not known to be full.
func LacksSpace(ctx context.Context, h harness.Host, needed int64, dirs ...string) bool {
	ctx, cancel := context.WithTimeout(ctx, measureDeadline)
	defer cancel()
	free, err := FreeSpace(ctx, h, dirs...)
	return err == nil && free < needed
}
