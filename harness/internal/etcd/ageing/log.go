package ageing

import (
	"errors"
	"os"

	"go.etcd.io/etcd/server/v3/etcdserver/api/snap"
	"go.etcd.io/etcd/server/v3/storage/wal"
	"go.etcd.io/etcd/server/v3/storage/wal/walpb"
	"go.etcd.io/raft/v3/raftpb"
	"go.uber.org/zap"
)

// replaceLog replaces the write-ahead log with one that has two files. The snapshot records are in the older file, so etcd
// needs both. A real member is in that state between starting a new file and taking its next snapshot.
func replaceLog(dir string, snapshotter *snap.Snapshotter, restored *raftpb.Snapshot) error {
	identity, err := readIdentity(dir)
	if err != nil {
		return err
	}
	if err := os.RemoveAll(dir); err != nil {
		return err
	}

	log, err := wal.Create(zap.NewNop(), dir, identity)
	if err != nil {
		return err
	}
	w := logWriter{log: log, snapshotter: snapshotter, restored: restored, index: lastPurgedIndex - entriesPerSnapshot}
	if err := errors.Join(w.writeHistory(), log.Close()); err != nil {
		return err
	}
	return os.Remove(filesIn(dir, ".wal")[0]) // as etcd's purge does
}

// readIdentity returns the metadata of a log, which are the IDs of the member and its cluster.
func readIdentity(dir string) ([]byte, error) {
	log, err := wal.OpenForRead(zap.NewNop(), dir, &walpb.Snapshot{})
	if err != nil {
		return nil, err
	}
	defer log.Close()
	identity, _, _, err := log.ReadAll()
	return identity, err
}

// logWriter appends empty entries, like those with which a leader begins its term.
type logWriter struct {
	log         *wal.WAL
	snapshotter *snap.Snapshotter // nil if the version of etcd has no snapshot files
	restored    *raftpb.Snapshot  // has the members, in the format of the user's version of etcd
	index       uint64            // the index of the last entry written
}

func (w *logWriter) writeHistory() error {
	if err := w.finishFile(); err != nil {
		return err
	}
	for range snapshotCount {
		if err := w.appendEntries(); err != nil {
			return err
		}
		if err := w.saveSnapshot(); err != nil {
			return err
		}
	}
	return w.finishFile()
}

// finishFile appends entries and begins the next file. Package wal does that only when a file is full, and its limit is a
// global variable. The agent writes no other log, so it can lower the limit for one call.
func (w *logWriter) finishFile() error {
	usualSize := wal.SegmentSizeBytes
	defer func() { wal.SegmentSizeBytes = usualSize }()
	wal.SegmentSizeBytes = 0
	return w.appendEntries()
}

func (w *logWriter) appendEntries() error {
	var entries []*raftpb.Entry
	for range entriesPerSnapshot {
		w.index++
		entries = append(entries, &raftpb.Entry{Term: new(uint64(Term)), Index: new(w.index)})
	}
	return w.log.Save(&raftpb.HardState{Term: new(uint64(Term)), Commit: new(w.index)}, entries)
}

// saveSnapshot writes the file and then the log's record, as SaveSnap in etcd's server/storage/storage.go does.
func (w *logWriter) saveSnapshot() error {
	at := &raftpb.SnapshotMetadata{Term: new(uint64(Term)), Index: new(w.index), ConfState: w.restored.GetMetadata().GetConfState()}
	if w.snapshotter != nil {
		if err := w.snapshotter.SaveSnap(&raftpb.Snapshot{Metadata: at, Data: w.restored.GetData()}); err != nil {
			return err
		}
	}
	return w.log.SaveSnapshot(&walpb.Snapshot{Term: at.Term, Index: at.Index, ConfState: at.ConfState})
}
