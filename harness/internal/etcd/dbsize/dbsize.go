package dbsize

import "time"

// IsLarge reports whether reading a whole database takes long enough to disturb a measurement. In particular, a member accepts
// no writes while it computes its hash (hashByRev in etcd's server/storage/mvcc/kvstore.go).
func IsLarge(bytes int64) bool { return bytes >= 48<<20 }

// slowestPass is the lowest expected rate, in bytes per second, at which a database is loaded, hashed or copied.
const slowestPass = 32 << 20

// Slack returns the time to add to a time limit for one pass over a database.
func Slack(bytes int64) time.Duration { return time.Duration(bytes/slowestPass) * time.Second }

// ProgressInterval is how often a long phase reports that it is still running.
const ProgressInterval = 30 * time.Second

// DefaultMaxUnpacked is the default limit for the size of an unpacked backup: four times the largest quota that etcd recommends.
const DefaultMaxUnpacked = 32 << 30
