package extract

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/internal/backup/snapshot"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// opened is a verified snapshot, with the selected keys.
type opened struct {
	Snapshot
	file *os.File
	keys []*dataset.Key

	original fs.FileInfo // of a file that is read in place; nil for a copy
}

// open reads the snapshot at a location. The caller must close its file.
func (x *extraction) open(ctx context.Context, location string) (s opened, err error) {
	if s, ok := x.openInPlace(ctx, location); ok {
		return s, nil
	}
	source, err := snapshot.Locate(ctx, location, x.Query)
	if err != nil {
		return s, err
	}
	defer source.Close()
	s.Name = snapshot.Redacted(location)
	if source.Object != "" {
		s.Name = source.Object + " in " + s.Name
	}
	if err := x.checkChoice(source, s.Name); err != nil {
		return s, err
	}

	copied, err := source.Fetch(ctx, snapshot.Options{SkipHashCheck: x.SkipHashCheck, Unpacking: x.Query.Unpacking})
	if err != nil {
		return s, fmt.Errorf("read %s: %w", s.Name, err)
	}
	s.file = copied.File
	if err := s.read(ctx, x.selects); err != nil {
		return s, errors.Join(fmt.Errorf("read %s: %w", s.Name, err), s.file.Close())
	}
	return s, nil
}

// openInPlace reads a plain snapshot without a copy, which saves half of the time. It fails for any other file, and for a
// damaged one. Package snapshot then unpacks it, or explains the damage.
func (x *extraction) openInPlace(ctx context.Context, path string) (s opened, ok bool) {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() || path == snapshot.StandardInput {
		return s, false
	}
	s = opened{Snapshot: Snapshot{Name: path}, original: info}
	if s.file, err = os.Open(path); err != nil {
		return s, false
	}

	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var verifier crew.Crew
	var unverified error
	verifier.Go(func() {
		_, unverified = dataset.Verify(ctx, path)
		if unverified != nil {
			cancel()
		}
	})
	if err = s.read(ctx, x.selects); err != nil {
		cancel()
	}
	verifier.Wait()

	now, missing := os.Stat(path)
	if errors.Join(err, unverified, missing) != nil || !os.SameFile(info, now) {
		_ = s.file.Close() // it was only read
		return opened{}, false
	}
	return s, true
}

func (s *opened) read(ctx context.Context, selects func([]byte) bool) (err error) {
	if s.keys, err = dataset.Keys(ctx, s.file, selects); err != nil {
		return err
	}
	facts, err := dataset.ExamineFile(s.file) // only now, because bbolt trusts the pages
	s.Revision = facts.Revision
	s.Members = facts.Members
	return err
}

// checkUnchanged returns an error if the values may have changed since the checksum was verified.
func (s *opened) checkUnchanged() error {
	if s.original == nil {
		return nil
	}
	now, err := s.file.Stat()
	if err == nil && (!now.ModTime().Equal(s.original.ModTime()) || now.Size() != s.original.Size()) {
		err = hint.Add(fmt.Errorf("%s has changed while it was read", s.Name), "try again when the backup is complete")
	}
	return err
}

// checkChoice refuses the newest backup of a folder if it may be of another cluster, whose keys must not get into this one.
func (x *extraction) checkChoice(source *snapshot.Source, name string) error {
	others := slices.Clone(source.OtherClusters)
	if source.CopyOf != "" {
		others = append(others, source.CopyOf)
	}
	if len(others) > 0 {
		return hint.Add(fmt.Errorf("the newest backup is %s, but these may belong to another cluster: %s", name, snapshot.Names(others)),
			"pass the one backup that you want")
	}

	x.Warnings = append(x.Warnings, source.Notes...)
	if len(source.Unidentified) > 0 {
		x.warn("these newer files were skipped, because they could not be identified: %s", snapshot.Names(source.Unidentified))
	}
	if source.Deltas > 0 {
		x.warn("%s is read without the %s after it", name, words.Count(source.Deltas, "delta"))
	}
	return nil
}
