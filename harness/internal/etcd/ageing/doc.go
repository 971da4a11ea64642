// Package ageing turns the data directory of a new member into that of a member which has run for a long time.
//
// A new member can rebuild its database from its write-ahead log, because that log still begins at entry 1. An old member
// cannot. etcd needs 320 MB of writes before it purges its first log file, so this package writes the result directly, with
// etcd's own storage packages. It runs on the member's host, before etcd first starts.
//
// An old member also has what its image set up at its first start. MergeAuth and MergeKeys add that.
package ageing
