package database

import (
	"context"
	"fmt"
	"os"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
)

// UnbumpedRevision returns the revision that a database had before --bump-revision, if that was its last change, and
// otherwise its present revision. It reads a temporary copy in dir. ReadStatus must have accepted the file, because bbolt
// panics on damaged pages.
func UnbumpedRevision(ctx context.Context, h harness.Host, file, dir string) (int64, error) {
	local, err := os.CreateTemp(dir, "database-")
	if err != nil {
		return 0, err
	}
	defer os.Remove(local.Name())
	defer local.Close()
	if err := h.Download(ctx, file, local); err != nil {
		return 0, fmt.Errorf("copy %s from %s: %w", file, h.Name(), err)
	}
	return dataset.LastWrite(local.Name())
}
