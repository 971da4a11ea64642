package ageing

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"go.etcd.io/etcd/server/v3/etcdserver/api/snap"
	"go.etcd.io/etcd/server/v3/storage/wal"
	"go.etcd.io/raft/v3/raftpb"
	"go.uber.org/zap"
)

// The Raft and revision state of an aged member. It is the same for all members of a cluster.
const (
	// Term is the Raft term. A new or restored cluster serves from term 2.
	Term = 40
	// Revision is the revision at which AgeAndCompact leaves a database, unless its keys are newer.
	Revision = 1_000_000

	lastPurgedIndex = 2_000_000 // the log begins after this entry
	snapshotCount   = 5         // etcd's default for --max-snapshots
	// entriesPerSnapshot is large enough for the oldest WAL file to exceed the 4 KiB that a drill reads to identify a WAL.
	entriesPerSnapshot = 100
	lastIndex          = lastPurgedIndex + (snapshotCount+1)*entriesPerSnapshot
)

// The files of an aged log. etcd names them by their sequence number and their first entry.
const (
	// HistoryLogFile has only the entries that Age wrote, so it says nothing about a member's data.
	HistoryLogFile = "0000000000000001-00000000001e8481.wal"
	// CurrentLogFile gets the entries of the drill.
	CurrentLogFile = "0000000000000002-00000000001e86d9.wal"
)

// fileAge is the age of the files that etcd no longer writes to. A quiet cluster needs such old files at its next start.
const fileAge = 40 * 24 * time.Hour

// Age gives a member Raft snapshots, and a log whose beginning is purged. memberDir is the directory "member" that
// `etcdutl snapshot restore` has created. The member keeps its ID, its peers and its keys.
func Age(memberDir string) error { return age(memberDir) }

// AgeAndCompact is like Age, and also marks the history as compacted, at Revision or at the newest key. It removes nothing, so
// each key must have only one version.
func AgeAndCompact(memberDir string) error { return age(memberDir, markCompacted) }

func age(memberDir string, changes ...change) error {
	snapDir := filepath.Join(memberDir, "snap")
	walDir := filepath.Join(memberDir, "wal")
	restored, snapshotter, err := takeRestoredSnapshot(snapDir, walDir)
	if err != nil {
		return fmt.Errorf("read the Raft snapshot in %s: %w", memberDir, err)
	}

	if err := replaceLog(walDir, snapshotter, restored); err != nil {
		return fmt.Errorf("replace the write-ahead log in %s: %w", walDir, err)
	}
	changes = append(changes, markApplied(restored.GetMetadata().GetConfState()))
	if err := update(memberDir, changes); err != nil {
		return err
	}
	return backdate(append(filesIn(snapDir, ".snap"), filepath.Join(walDir, HistoryLogFile)))
}

// takeRestoredSnapshot returns the Raft snapshot that a restore has written, and removes its file. The snapshotter is nil if there
// is no such file: from 3.8, etcd has only the log's record (saveWALAndSnap in etcdutl/snapshot/v3_snapshot.go).
func takeRestoredSnapshot(snapDir, walDir string) (*raftpb.Snapshot, *snap.Snapshotter, error) {
	if files := filesIn(snapDir, ".snap"); len(files) > 0 {
		snapshotter := snap.New(zap.NewNop(), snapDir)
		restored, err := snapshotter.Load()
		if err != nil {
			return nil, nil, err
		}
		return restored, snapshotter, os.Remove(files[0])
	}

	records, err := wal.ValidSnapshotEntries(zap.NewNop(), walDir)
	if err != nil {
		return nil, nil, err
	}
	if len(records) == 0 || records[len(records)-1].GetConfState() == nil {
		return nil, nil, errors.New("neither a file nor the write-ahead log has one")
	}
	return &raftpb.Snapshot{Metadata: &raftpb.SnapshotMetadata{ConfState: records[len(records)-1].GetConfState()}}, nil, nil
}

// filesIn returns the paths of the files with an extension, the oldest first.
func filesIn(dir, extension string) (paths []string) {
	entries, _ := os.ReadDir(dir) // etcd's packages have just read or written it
	for _, entry := range entries {
		if filepath.Ext(entry.Name()) == extension {
			paths = append(paths, filepath.Join(dir, entry.Name()))
		}
	}
	return paths
}

// backdate makes the last file fileAge old, and each earlier one a day older than the next.
func backdate(paths []string) error {
	for i, path := range paths {
		modified := time.Now().Add(-fileAge).AddDate(0, 0, i+1-len(paths))
		if err := os.Chtimes(path, modified, modified); err != nil {
			return err
		}
	}
	return nil
}
