package drill

import "github.com/etcd-firedrill/firedrill/harness/internal/system/userdir/memo"

// InputCache keeps the files and the analyses of clusters and runbooks while a command plans its drills. It does not notice later
// changes to the files.
type InputCache = memo.Cache

// WithCache returns options whose cluster and runbooks are read through a cache, which may be nil. Run ignores that cache, so a
// drill has the files as they are when it starts.
func (o Options) WithCache(cache *InputCache) Options {
	o.cache = cache
	return o
}
