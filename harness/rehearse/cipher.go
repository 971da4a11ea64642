package rehearse

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/backup/snapshot"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
)

// observeCipher fetches a backup again without --decrypt-command, to name the cipher of its encrypted layer. This can be a whole
// second download, as for a zip, or for a tar with an unknown cipher. It returns "" if the cipher cannot be observed.
func (r *rehearsal) observeCipher(ctx context.Context, source *snapshot.Source) string {
	location := r.o.Snapshot
	if location == snapshot.StandardInput {
		return ""
	}
	if !harness.InS3(location) && !strings.HasPrefix(location, "rclone:") { // the source of a local file can be read only once
		again, err := snapshot.Locate(ctx, localPath(location, source.Object), snapshot.Query{})
		if err != nil {
			return ""
		}
		defer again.Close()
		source = again
	}

	unpacking := snapshot.Unpacking(r.o.Unpacking)
	unpacking.DecryptCommand = ""
	copied, err := source.Fetch(ctx, snapshot.Options{Unpacking: unpacking})
	if err == nil {
		_ = copied.File.Close() // nothing reads this copy
	}
	if !errors.Is(err, dataset.ErrDamaged) {
		return ""
	}
	return dataset.CipherOf(err)
}

// localPath returns the path of the file that was chosen at a location: a file, a directory, or a prefix that ends in a star.
func localPath(location, object string) string {
	if _, err := os.Stat(location); err != nil {
		location = filepath.Dir(location)
	}
	return filepath.Join(location, object)
}
