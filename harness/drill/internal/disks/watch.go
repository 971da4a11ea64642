package disks

import (
	"context"
	"encoding/hex"
	"path"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/ageing"
)

// firstLogs names the first write-ahead log file that etcd writes, with and without the simulated history of package ageing.
var firstLogs = []string{ageing.CurrentLogFile, "0000000000000000-0000000000000000" + harness.LogExt}

// Watch registers the data directories among these copies for Vanished.
func (s *Searcher) Watch(copies []harness.DataCopy) {
	for _, c := range copies {
		if c.LogHead != "" {
			s.watched.Store(c.Host, c)
		}
	}
}

// Vanished reports whether the data that Watch registered no longer exists anywhere on a host. It is called after a step, and
// returns true only once. It searches the whole host only if the data is not at its last known path.
func (s *Searcher) Vanished(ctx context.Context, host string) bool {
	watched, ok := s.watched.Load(host)
	h := s.hosts.Named(host)
	if !ok || h == nil {
		return false
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), Timeout) // the step's caller may have disconnected
	defer cancel()
	was := watched.(harness.DataCopy)
	for _, name := range firstLogs {
		heads, err := ReadHeads(ctx, h, was.Path, path.Join(was.Path, "../../wal", name))
		inPlace := heads.IsDatabase && hex.EncodeToString(heads.Log[:]) == was.LogHead
		if err != nil || inPlace {
			return false
		}
	}
	copies, err := s.copiesOn(ctx, h)
	if at := slices.IndexFunc(copies, func(c harness.DataCopy) bool { return c.LogHead == was.LogHead }); at >= 0 {
		s.watched.CompareAndSwap(host, was, copies[at])
		return false
	}
	return err == nil && s.watched.CompareAndDelete(host, was)
}
