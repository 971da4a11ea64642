package disks

import (
	"context"
	"encoding/hex"
	"path"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/ageing"
)

// firstLogs are the first files that etcd writes to in an aged log and in a new one.
var firstLogs = []string{ageing.CurrentLogFile, "0000000000000000-0000000000000000" + harness.LogExt}

// Watch makes Vanished follow the data directories among these copies.
func (s *Searcher) Watch(copies []harness.DataCopy) {
	for _, c := range copies {
		if c.LogHead != "" {
			s.watched.Store(c.Host, c)
		}
	}
}

// Vanished looks at a host after a step, and reports once that its watched data are nowhere on it any more. It
// searches the host only if they have moved.
func (s *Searcher) Vanished(ctx context.Context, host string) bool {
	watched, ok := s.watched.Load(host)
	h := s.hosts.Named(host)
	if !ok || h == nil {
		return false
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), Timeout) // the step's caller may have hung up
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
