package sweeprun

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/etcd-firedrill/firedrill/harness/internal/backup/snapshot"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// Snapshot is the user's snapshot, from which all drills of a sweep start. The sweep keeps no copy of it: each drill reads it
// under the rules of drill.Options.PreloadFrom.
type Snapshot struct {
	Path string
	Data policy.OwnData

	file fs.FileInfo
}

// ReadSnapshot verifies and describes a snapshot file, or the newest one in a directory.
func ReadSnapshot(ctx context.Context, location string) (*Snapshot, error) {
	if _, err := os.Stat(location); err != nil {
		return nil, hint.Add(err, "pass a file created by `etcdctl snapshot save`")
	}
	source, err := snapshot.Locate(ctx, location, snapshot.Query{})
	if err != nil {
		return nil, err
	}
	defer source.Close()

	s := &Snapshot{Path: filepath.Join(location, source.Object)}
	if s.file, err = os.Stat(s.Path); err != nil {
		return nil, err
	}
	if !s.file.Mode().IsRegular() {
		return nil, fmt.Errorf("%s must be a regular file, because each drill reads it again", s.Path)
	}
	unpacked, err := source.Fetch(ctx, snapshot.Options{})
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", s.Path, err)
	}
	s.Data = policy.OwnData{Name: filepath.Base(s.Path), Bytes: unpacked.Bytes, SHA256: unpacked.SHA256}
	return s, unpacked.File.Close()
}

// ownData returns the description for the sweep's result. s is nil for generated data.
func (s *Snapshot) ownData() *policy.OwnData {
	if s == nil {
		return nil
	}
	return &s.Data
}

// checkUnchanged returns an error if the file was replaced, as a backup job may do during a long sweep.
func (s *Snapshot) checkUnchanged() error {
	if s == nil {
		return nil
	}
	now, err := os.Stat(s.Path)
	if err == nil && (now.Size() != s.file.Size() || !now.ModTime().Equal(s.file.ModTime())) {
		err = fmt.Errorf("%s has changed since the sweep began", s.Path)
	}
	return hint.Add(err, "pass a copy of the snapshot to --preload-from")
}
