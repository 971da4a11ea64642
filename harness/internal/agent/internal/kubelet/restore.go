//go:build linux

package kubelet

import (
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout/staticpod"
)

// restore detects that a snapshot has been restored into the data directory while the drill keeps etcd's Pod stopped.
type restore struct {
	emptied bool      // the directory was seen without a write-ahead log
	version int64     // sum of the files' ctimes, which chown and mv also update
	since   time.Time // when version last changed
}

// restoreQuiet is how long restored data must stay unchanged before etcd may start.
const restoreQuiet = 2 * time.Second

// isDone reports whether the Pod's data directory was empty, now contains etcd data, and has stopped changing. Changes to
// existing data do not count, because fault injection modifies that data while etcd is stopped.
func (r *restore) isDone(pod staticpod.Pod) bool {
	data, wal := dirsOf(pod)
	if segments, _ := fs.Glob(os.DirFS(wal), "*.wal"); len(segments) == 0 {
		*r = restore{emptied: true}
		return false
	} else if !r.emptied {
		return false
	}
	var version int64
	for _, dir := range []string{data, wal} {
		_ = fs.WalkDir(os.DirFS(dir), ".", func(name string, _ fs.DirEntry, _ error) error {
			changed := stampOf(filepath.Join(dir, name)).changed
			version += changed.Nano()
			return nil
		})
	}
	if version != r.version {
		r.version = version
		r.since = time.Now()
	}
	return time.Since(r.since) > restoreQuiet
}
