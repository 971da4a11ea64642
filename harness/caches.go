package harness

import "time"

// CacheRecord describes a long-lived test client that caches keys like a Kubernetes informer. The client lists the traffic's
// keys, except leased ones, and then watches them. If the watch breaks, it resumes from the last revision that it saw. It lists
// the keys again only if etcd reports a compaction, or if the client is restarted.
type CacheRecord struct {
	Name  string      `json:"name"`          // the component that it stands for, such as "kube-apiserver"
	Lists []CacheList `json:"lists"`         // in order, beginning with the initial list
	Last  int64       `json:"last_revision"` // the revision of the last list or watch event
	// Stale lists the periods in which the cache held data from before a restore or forced restart, while its watch was
	// connected to the recovered cluster and reported no error.
	Stale []CacheSpan `json:"stale"`
	// Compared describes how the cache differed from the cluster after the traffic had ended. It is nil if they could not be
	// compared, and Error then says why.
	Compared *CacheComparison `json:"compared,omitempty"`
	Error    string           `json:"error,omitempty"`
}

// ListReason is the reason why a cache loaded all its keys.
type ListReason string

// The reasons for loading a cache.
const (
	CacheBorn      ListReason = "born"
	CacheTold      ListReason = "compacted" // etcd said that changes are missing
	CacheRestarted ListReason = "restarted" // the procedure restarted the component
)

// CacheList describes one list request, whose result replaced the cache's contents.
type CacheList struct {
	At       time.Duration `json:"at_ns"` // when it was answered
	Revision int64         `json:"revision"`
	Keys     int           `json:"keys"`
	Reason   ListReason    `json:"reason"`
}

// CacheSpan is a period in which a cache was stale. It begins when the cache first watched a cluster with a different history,
// and ends when the cache was reloaded, or at the final comparison.
type CacheSpan struct {
	Since time.Duration `json:"since_ns"`
	Until time.Duration `json:"until_ns"` // 0 if it was never listed again nor compared
}

// CacheComparison compares a cache with a linearizable read of the same keys, after all changes up to that revision had
// reached the cache or could no longer do so. Versions are compared by mod_revision and the hash of the value.
type CacheComparison struct {
	At        time.Duration `json:"at_ns"`
	Revision  int64         `json:"revision"`  // the revision of the read
	Keys      int           `json:"keys"`      // the number of keys in the cluster
	Stale     int           `json:"stale"`     // keys of which the cache holds another version
	Missing   int           `json:"missing"`   // keys that the cluster holds and the cache does not
	Surplus   int           `json:"surplus"`   // keys that the cache holds and the cluster does not
	Differing []string      `json:"differing"` // the names of the first few differing keys, in byte order
}

// Equal reports whether the cache held the same data as the cluster.
func (c CacheComparison) Equal() bool { return c.Stale+c.Missing+c.Surplus == 0 }
