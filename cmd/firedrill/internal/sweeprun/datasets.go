package sweeprun

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/etcd-firedrill/firedrill/fixtures/dataset"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// dataKind describes the database that a cluster starts with.
type dataKind struct {
	size      policy.Size
	valueSize int
}

// datasetFile is a snapshot that drills start from.
type datasetFile struct {
	path string
	info *dataset.Info
}

// datasetSeed is the seed of every dataset, so that one drill can be repeated on the same data.
const datasetSeed = 1

// datasetsDir holds the datasets while the sweep runs.
func (s *Sweep) datasetsDir() string { return filepath.Join(s.Dir, "datasets") }

// makeDatasets writes a snapshot for each kind of database, unless the user has given one.
func (s *Sweep) makeDatasets(ctx context.Context) error {
	if s.Snapshot != nil {
		return nil
	}
	s.datasets = map[dataKind]datasetFile{}
	begun := time.Now()
	for _, p := range s.points() {
		if kind := (dataKind{p.Size, p.ValueSize}); s.datasets[kind].path == "" {
			what := fmt.Sprintf("a database of %s with values of %d bytes", p.Size, p.ValueSize)
			s.say("generating " + what)
			if err := s.makeDataset(ctx, kind); err != nil {
				return fmt.Errorf("generate %s: %w", what, err)
			}
		}
	}
	s.say(fmt.Sprintf("datasets generated in %.1f s", time.Since(begun).Seconds()))
	return nil
}

func (s *Sweep) makeDataset(ctx context.Context, kind dataKind) error {
	if err := os.MkdirAll(s.datasetsDir(), 0o700); err != nil {
		return err
	}
	keys, err := dataset.KeysFor(ctx, s.datasetsDir(), int64(kind.size), kind.valueSize)
	if err != nil {
		return err
	}
	path := filepath.Join(s.datasetsDir(), fmt.Sprintf("%d-%d.db", int64(kind.size), kind.valueSize))
	info, err := dataset.Write(ctx, path, dataset.Spec{Keys: keys, ValueSize: kind.valueSize, Seed: datasetSeed})
	if err != nil {
		return err
	}
	bytes, err := dataset.InUse(path)
	if err != nil {
		return err
	}
	s.datasets[kind] = datasetFile{path, &info}
	s.say(fmt.Sprintf("a database of %s: %d keys with values of %d bytes, actual size %s", kind.size, keys, kind.valueSize, policy.Size(bytes)))
	return nil
}
