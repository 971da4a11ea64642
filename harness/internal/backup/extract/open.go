package extract

import (
	"context"
	"errors"
	"fmt"
	"io"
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
	file     *os.File
	keys     []*dataset.Key // of the second snapshot: with their history
	facts    dataset.Facts
	configs  [][]byte // the encryption configurations in its archive
	warnings []string
	inFolder bool // it was chosen among the backups of a folder

	original fs.FileInfo // of a file that is read in place; nil for a copy
}

// keyReader is dataset.Keys or dataset.History.
type keyReader func(context.Context, io.ReaderAt, func([]byte) bool) ([]*dataset.Key, error)

// openAgainst reads the second snapshot. The caller must close its file.
func (o Options) openAgainst(ctx context.Context) (*opened, error) {
	if s := o.openInPlace(ctx, o.Against, dataset.History); s != nil {
		return s, nil
	}
	source, err := snapshot.Locate(ctx, o.Against, o.Query)
	if err != nil {
		return nil, err
	}
	defer source.Close()
	if err := checkChoice(source, o.Against, false); err != nil {
		return nil, err
	}
	s, err := o.fetch(ctx, source, o.Against, dataset.History)
	if err == nil {
		s.warnings = append(s.warnings, remarksOn(source)...)
	}
	return s, err
}

func nameOf(source *snapshot.Source, location string) string {
	if source.Object == "" {
		return snapshot.Redacted(location)
	}
	return source.Object + " in " + snapshot.Redacted(location)
}

// fetch reads a copy of a snapshot. The caller must close its file.
func (o Options) fetch(ctx context.Context, source *snapshot.Source, location string, keys keyReader) (*opened, error) {
	s := &opened{Snapshot: Snapshot{Name: nameOf(source, location)}, inFolder: source.Object != ""}
	copied, err := source.Fetch(ctx, snapshot.Options{SkipHashCheck: o.SkipHashCheck, Unpacking: o.Query.Unpacking, KeepEncryptionConfigs: true})
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", s.Name, err)
	}
	s.file = copied.File
	s.configs = copied.EncryptionConfigs
	if err := s.read(ctx, keys, o.selects); err != nil {
		return nil, errors.Join(fmt.Errorf("read %s: %w", s.Name, err), s.file.Close())
	}
	if source.Deltas > 0 {
		s.warnings = []string{fmt.Sprintf("%s is read without the %s after it", s.Name, words.Count(source.Deltas, "delta"))}
	}
	return s, nil
}

// openInPlace reads a plain snapshot without a copy, which saves half of the time. It returns nil for any other file, and for a
// damaged one. Package snapshot then unpacks it, or explains the damage.
func (o Options) openInPlace(ctx context.Context, path string, keys keyReader) *opened {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() || path == snapshot.StandardInput {
		return nil
	}
	s := &opened{Snapshot: Snapshot{Name: path}, original: info}
	if s.file, err = os.Open(path); err != nil {
		return nil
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
	if err = s.read(ctx, keys, o.selects); err != nil {
		cancel()
	}
	verifier.Wait()

	now, missing := os.Stat(path)
	if errors.Join(err, unverified, missing) != nil || !os.SameFile(info, now) {
		_ = s.file.Close() // it was only read
		return nil
	}
	return s
}

func (s *opened) read(ctx context.Context, keys keyReader, selects func([]byte) bool) (err error) {
	if s.keys, err = keys(ctx, s.file, selects); err != nil {
		return err
	}
	s.facts, err = dataset.ExamineFile(s.file) // only now, because bbolt trusts the pages
	s.Revision = s.facts.Revision
	s.Members = s.facts.Members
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

// checkChoice refuses a folder that may have backups of another cluster, whose keys must not get into this one. isCompared says that
// the members of each backup are compared with those of the right cluster. A copy has the same members, so it is always refused.
func checkChoice(source *snapshot.Source, location string, isCompared bool) error {
	var others []string
	if !isCompared {
		others = slices.Clone(source.OtherClusters)
	}
	if source.CopyOf != "" {
		others = append(others, source.CopyOf)
	}
	if len(others) > 0 {
		return hint.Add(fmt.Errorf("the newest backup is %s, but these may belong to another cluster: %s", nameOf(source, location), snapshot.Names(others)),
			"pass the one backup that you want")
	}
	return nil
}

// remarksOn returns the warnings about the choice of a folder's newest backup.
func remarksOn(source *snapshot.Source) []string {
	if len(source.Unidentified) == 0 {
		return source.Notes
	}
	return append(slices.Clip(source.Notes), "these newer files were skipped, because they could not be identified: "+snapshot.Names(source.Unidentified))
}
