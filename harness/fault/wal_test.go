package fault

import (
	"bufio"
	"bytes"
	"os"
	"path/filepath"
	"testing"

	. "github.com/onsi/gomega"
	"go.etcd.io/etcd/server/v3/storage/wal"
	"go.etcd.io/etcd/server/v3/storage/wal/walpb"
	"go.etcd.io/raft/v3/raftpb"
	"go.uber.org/zap"
)

// A record with a commit index from 128 to 255 ends with the byte 1. Some of these have only that byte in their last sector.
func TestFlippedBitIsNeverATornWrite(t *testing.T) {
	g := NewWithT(t)
	defer func(size int64) { wal.SegmentSizeBytes = size }(wal.SegmentSizeBytes)
	wal.SegmentSizeBytes = 1 << 16
	dir := filepath.Join(t.TempDir(), "wal")
	log, err := wal.Create(zap.NewNop(), dir, []byte("metadata"))
	g.Expect(err).NotTo(HaveOccurred())
	for i := range uint64(128) {
		g.Expect(log.Save(&raftpb.HardState{Term: new(uint64(2)), Vote: new(uint64(1) << 62), Commit: new(128 + i)}, nil)).To(Succeed())
	}
	g.Expect(log.Close()).To(Succeed())
	file := filepath.Join(dir, "0000000000000000-0000000000000000.wal")
	segment, err := os.ReadFile(file)
	g.Expect(err).NotTo(HaveOccurred())

	offsets := damageOffsets(bufio.NewReader(bytes.NewReader(segment)))
	g.Expect(len(offsets)).To(BeNumerically(">", 100))
	for _, at := range offsets {
		damaged := bytes.Clone(segment)
		damaged[at] ^= 1
		g.Expect(os.WriteFile(file, damaged, 0o600)).To(Succeed())
		_, err := wal.Verify(zap.NewNop(), dir, &walpb.Snapshot{})
		g.Expect(err).To(MatchError(walpb.ErrCRCMismatch), "after a flip at offset %d", at)
	}
}
