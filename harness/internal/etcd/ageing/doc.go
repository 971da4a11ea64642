// Package ageing turns the data directory of a new member into that of a member which has run for a long time.
//
// A new member can rebuild its database from its write-ahead log, because that log still begins at entry 1. An old member
// cannot. etcd needs 320 MB of writes before it purges its first log file, so this package writes the result directly, with
// etcd's own storage packages. It runs on the member's host, before etcd first starts.
//
// An old member also has what its image set up at its first start. MergeAuth and MergeKeys add that.
//
// # The data directory at the first start
//
//   - write-ahead log: It begins after entry 2,000,000, and has two files. etcd needs both until its next Raft snapshot. This
//     exposes deleting the database, or all but the newest log file.
//   - Raft snapshots: There are five `.snap` files. This exposes deleting all of them, on etcd 3.5.
//   - modification times: The snapshots and the older log file are at least 40 days old, as in a quiet cluster. This exposes
//     deleting old files in the data directory.
//   - Raft term: 40, which is higher than that of a restored cluster. This exposes letting an old member meet restored ones.
//   - key history: It is compacted at revision 1,000,000. A snapshot from --preload-from keeps its own history. This exposes
//     reading or watching from revision 1.
//
// If etcd ignores the prepared directory, the drill warns and continues with a new cluster. Otherwise its evidence has
// `"aged": true`.
//
// Unlike in an old cluster, the cluster's version is decided at the first start, so each restart replays that entry. An upgrade
// from 3.5 can therefore hit an etcd bug that is rare in production (see fixtures/bugs).
package ageing
