package extract

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/internal/backup/snapshot"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// opened is a verified copy of a snapshot, with the selected keys.
type opened struct {
	Snapshot
	file *os.File
	keys []*dataset.Key
}

// open reads the snapshot at a location. The caller must close its file.
func (x *extraction) open(ctx context.Context, location string) (s opened, err error) {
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
	var facts dataset.Facts
	if s.keys, err = dataset.Keys(ctx, s.file, x.selects); err == nil {
		facts, err = dataset.ExamineFile(s.file) // only now, because bbolt trusts the pages
	}
	if err != nil {
		return s, errors.Join(fmt.Errorf("read %s: %w", s.Name, err), s.file.Close())
	}
	s.Revision = facts.Revision
	s.Members = facts.Members
	return s, nil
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
