package drill

import (
	"errors"
	"io/fs"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/starter"
)

var errStarterWithoutCluster = errors.New("a starter runbook requires --cluster")

// StarterRunbook returns the self-contained script for a disaster. If no template fits, the error matches
// errors.ErrUnsupported.
func (c ClusterFacts) StarterRunbook(templates fs.FS, disaster string) (starter.Runbook, error) {
	if c.files == nil {
		return starter.Runbook{}, errStarterWithoutCluster
	}
	return starter.Generate(templates, c.files, disaster)
}

// Starters returns all starter runbooks of the cluster, with their library.
func (c ClusterFacts) Starters(templates fs.FS) (*starter.Set, error) {
	if c.files == nil {
		return nil, errStarterWithoutCluster
	}
	return starter.NewSet(templates, c.files)
}
