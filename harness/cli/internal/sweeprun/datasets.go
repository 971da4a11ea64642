package sweeprun

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// dataKind describes the database that a cluster starts with.
type dataKind struct {
	size      policy.Size
	valueSize int
}

func (k dataKind) String() string {
	return fmt.Sprintf("a database of %s with values of %d bytes", k.size, k.valueSize)
}

// datasetFile is a snapshot that drills start from. A large one has only its number of keys: each drill generates it, so that it
// takes no space during the restore.
type datasetFile struct {
	path string
	info *dataset.Info
	keys int
}

// datasetSeed is the seed of every dataset, so that one drill can be repeated on the same data.
const datasetSeed = 1

// datasetsDir holds the datasets while the sweep runs.
func (s *Sweep) datasetsDir() string { return filepath.Join(s.Dir, "datasets") }

// makeDatasets writes a snapshot for each kind of database, unless the user has given one.
func (s *Sweep) makeDatasets(ctx context.Context) error {
	s.datasets = map[dataKind]datasetFile{}
	begun := time.Now()
	for _, p := range s.points() {
		kind := dataKind{p.Size, p.ValueSize}
		if _, exists := s.datasets[kind]; exists || s.usesSnapshot(p) {
			continue
		}
		if err := s.makeDataset(ctx, kind, s.isRestoreOnly(p)); err != nil {
			return fmt.Errorf("generate %s: %w", kind, err)
		}
	}
	if len(s.datasets) > 0 {
		s.say(fmt.Sprintf("datasets generated in %.1f s", time.Since(begun).Seconds()))
	}
	return nil
}

func (s *Sweep) makeDataset(ctx context.Context, kind dataKind, isLarge bool) error {
	if err := os.MkdirAll(s.datasetsDir(), 0o700); err != nil {
		return err
	}
	keys, err := dataset.KeysFor(ctx, s.datasetsDir(), int64(kind.size), kind.valueSize)
	if err != nil {
		return err
	}
	if isLarge {
		s.datasets[kind] = datasetFile{keys: keys}
		return nil
	}

	s.say("generating " + kind.String())
	path := filepath.Join(s.datasetsDir(), fmt.Sprintf("%d-%d.db", int64(kind.size), kind.valueSize))
	info, err := dataset.Write(ctx, path, dataset.Spec{Keys: keys, ValueSize: kind.valueSize, Seed: datasetSeed})
	if err != nil {
		return err
	}
	bytes, err := dataset.InUse(path)
	if err != nil {
		return err
	}
	s.datasets[kind] = datasetFile{path: path, info: &info}
	s.say(fmt.Sprintf("a database of %s: %d keys with values of %d bytes, actual size %s", kind.size, keys, kind.valueSize, policy.Size(bytes)))
	return nil
}
