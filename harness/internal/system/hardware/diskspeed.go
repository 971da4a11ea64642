package hardware

import (
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/reports"
)

// Each part of the measurement ends after measureLimit, so that a slow disk does not delay the drills.
const (
	measureLimit = 2 * time.Second
	blockBytes   = 1 << 20
	syncedBlocks = 32 // between two fsyncs of the sequential write
	writeRounds  = 4
	fsyncRounds  = 101
)

// MeasureDisk measures the disk of a directory with a temporary file of at most 128 MiB. It returns the sequential write speed,
// which a restore depends on, and the fsync latency, which etcd's write-ahead log depends on.
func MeasureDisk(ctx context.Context, dir string) (reports.DiskSpeed, error) {
	probe, err := createProbe(dir)
	if err != nil {
		return reports.DiskSpeed{}, fmt.Errorf("measure the disk of %s: %w", dir, err)
	}
	defer probe.close()

	fsync, err := medianTime(ctx, fsyncRounds, probe.sync)
	if err != nil {
		return reports.DiskSpeed{}, fmt.Errorf("measure the fsync latency in %s: %w", dir, err)
	}

	block := make([]byte, blockBytes)
	_, _ = rand.Read(block) // a file system may compress zeros; Read never fails
	write, err := medianTime(ctx, writeRounds, func() error { return probe.appendSynced(block, syncedBlocks) })
	if err != nil {
		return reports.DiskSpeed{}, fmt.Errorf("measure the write speed in %s: %w", dir, err)
	}
	return reports.DiskSpeed{Write: int64(syncedBlocks * blockBytes / write.Seconds()), Fsync: max(1, fsync.Microseconds())}, nil
}

// medianTime repeats an operation, and returns its median duration.
func medianTime(ctx context.Context, rounds int, operation func() error) (time.Duration, error) {
	var times []time.Duration
	var total time.Duration
	for len(times) < rounds && total < measureLimit {
		if err := context.Cause(ctx); err != nil {
			return 0, err
		}
		began := time.Now()
		if err := operation(); err != nil {
			return 0, err
		}
		took := time.Since(began)
		times = append(times, took)
		total += took
	}
	slices.Sort(times)
	return times[len(times)/2], nil
}

// appendSynced writes a block several times, and waits until the disk has them all.
func (p diskProbe) appendSynced(block []byte, count int) error {
	for range count {
		if _, err := p.file.Write(block); err != nil {
			return err
		}
	}
	return p.file.Sync()
}
