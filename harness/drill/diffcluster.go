package drill

import (
	"context"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout/clusterimport"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/runsdir"
)

// DiffOptions say which directory DiffCluster compares with its nodes, and whether it updates the directory.
type DiffOptions = clusterimport.DiffOptions

// ClusterDiff lists how a cluster directory differs from its nodes, and what could not be read.
type ClusterDiff = clusterimport.Report

// DiffFinding is one entry of a ClusterDiff.
type DiffFinding = clusterimport.Finding

// DiffCluster compares a cluster directory with its nodes, which it reads as ImportCluster does. An unreadable node is a finding,
// not an error. If the directory cannot be read or written, DiffCluster returns findings along with the error.
func DiffCluster(ctx context.Context, o DiffOptions) (ClusterDiff, error) {
	return clusterimport.Diff(ctx, o)
}

// MakeRunsDir creates a directory for results as a drill does, so that Git ignores it.
func MakeRunsDir(dir string) error { return runsdir.Make(dir) }
