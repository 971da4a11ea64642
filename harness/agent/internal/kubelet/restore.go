//go:build linux

package kubelet

import (
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout/staticpod"
)

// restore follows the data directory of a held Pod.
type restore struct {
	emptied bool      // it has had no member's data during the hold
	version int64     // the sum of its files' change times, which chown and mv change too
	since   time.Time // of that version
}

// restoreQuiet is how long restored data must be unchanged before they release a held Pod.
const restoreQuiet = 2 * time.Second

// isDone reports whether the Pod's empty directory has got a member's data, and is left alone. Data that were there all
// along do not count, because faults change them during a hold.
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
