package drill

import (
	"context"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout/clusterimport"
)

// DiffOptions say which directory DiffCluster compares with its nodes, and whether it updates the directory.
type DiffOptions = clusterimport.DiffOptions

// ClusterDiff lists how a cluster directory differs from its nodes, and what could not be read.
type ClusterDiff = clusterimport.Report

// DiffFinding is one entry of a ClusterDiff.
type DiffFinding = clusterimport.Finding

// DiffCluster compares a cluster directory with its nodes, which it reads as ImportCluster does. An unreadable node is a finding,
// not an error. If only the update fails, DiffCluster returns the differences along with the error.
func DiffCluster(ctx context.Context, o DiffOptions) (ClusterDiff, error) {
	return clusterimport.Diff(ctx, o)
}
