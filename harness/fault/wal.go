package fault

import (
	"bufio"
	"context"
	"encoding/binary"
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// FlipBitInWAL flips a bit in a record in the middle of the write-ahead log's newest segment, and kills etcd. etcd repairs
// only the end of its log, so it does not start again.
type FlipBitInWAL struct{ Who harness.Selector }

func (f FlipBitInWAL) String() string { return "flip a bit in the write-ahead log on " + f.Who.Words() }

// Inject damages the log, and waits until etcd failed to start from it.
func (f FlipBitInWAL) Inject(ctx context.Context, s harness.Strike) ([]string, error) {
	return onEachHost(ctx, s, f, f.Who, func(ctx context.Context, h harness.Host) error {
		return damageAndAwaitCrash(ctx, h, func() error { return damageWAL(ctx, h, "flip") })
	})
}

// TruncateWAL removes the second half of the records in the newest segment, as a disk does that only pretends to sync,
// and kills etcd.
type TruncateWAL struct{ Who harness.Selector }

func (f TruncateWAL) String() string { return "truncate the write-ahead log on " + f.Who.Words() }

// Inject cuts the log within a record.
func (f TruncateWAL) Inject(ctx context.Context, s harness.Strike) ([]string, error) {
	return onEachHost(ctx, s, f, f.Who, func(ctx context.Context, h harness.Host) error { return damageWAL(ctx, h, "truncate") })
}

// RemoveWALSegment removes the newest segment of the write-ahead log, and kills etcd. A new cluster has only one
// until its log has grown to 64 MB.
type RemoveWALSegment struct{ Who harness.Selector }

func (f RemoveWALSegment) String() string {
	return "remove the newest segment of the write-ahead log on " + f.Who.Words()
}

// Inject removes the file.
func (f RemoveWALSegment) Inject(ctx context.Context, s harness.Strike) ([]string, error) {
	return onEachHost(ctx, s, f, f.Who, func(ctx context.Context, h harness.Host) error {
		file, err := newest(ctx, h, pathsOn(ctx, h).segments())
		if err != nil {
			return err
		}
		return runPausedAndKill(ctx, h, "rm "+words.Quote(file))
	})
}

// damageWAL damages a record in the middle of the newest WAL segment, and kills etcd. verb is the subcommand of the
// firedrill-damage tool: "flip" or "truncate".
func damageWAL(ctx context.Context, h harness.Host, verb string) error {
	file, err := newest(ctx, h, pathsOn(ctx, h).segments())
	if err != nil {
		return err
	}
	var offsets []int64
	if err := read(ctx, h, file, func(r *bufio.Reader) { offsets = damageOffsets(r) }); err != nil {
		return err
	}
	if len(offsets) == 0 {
		return fmt.Errorf("%s has no record that fits within one sector", file)
	}
	return runPausedAndKill(ctx, h, damage(verb, file, offsets[len(offsets)/2]))
}

// sectorSize is minSectorSize in etcd's server/storage/wal/decoder.go.
const sectorSize = 512

// damageOffsets returns the offset of the last byte of each record that lies within one sector. A damaged record that spans
// sectors may have only zeros in one of them. etcd takes that for a torn write, cuts its log there, and starts (isTornEntry in
// decoder.go).
//
// Each record is preceded by a little-endian 64-bit word whose low 56 bits hold its length, and is padded to a multiple of 8
// bytes (encoder.go). Zeros follow the last record.
func damageOffsets(r *bufio.Reader) (offsets []int64) {
	for at := int64(0); ; {
		var word uint64
		if binary.Read(r, binary.LittleEndian, &word) != nil || word == 0 {
			return offsets
		}
		size := int64(word << 8 >> 8)
		padded := (size + 7) &^ 7
		if _, err := r.Discard(int(padded)); err != nil {
			return offsets
		}
		first := at + 8
		last := at + 8 + size - 1
		if first/sectorSize == last/sectorSize {
			offsets = append(offsets, last)
		}
		at = first + padded
	}
}
