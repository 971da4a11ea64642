// Package document reads the results that firedrill stored or printed, of every kind.
//
// # Which run closes a failure
//
//   - The audit record closes a failure only if a later run of the same drill passes, including each check that failed. Relaxing
//     a missed RTO or RPO does not close it. Neither does relaxing a rehearsal's limit on time, age, number of keys or revision.
//   - If a procedure did not complete, a rerun with a longer --within must still end within the earlier deadline. So must a
//     policy whose deadline grew with its RTO. Older policy results lack these times, so repeat them with the same limits.
//   - A repeated rehearsal needs the same location and etcd, and at least as many members. If --expect-member, --expect-key or
//     --verify failed, it needs the same values. Adding --skip-hash-check does not close a damaged backup. If `format-known` did
//     not pass, the etcd may differ. If a backup was too old, a file with the same SHA-256 does not close that failure.
//   - The record does not compare a drill's --expect-members, --expect-cluster-id or --expect-setting, nor a rehearsal's --user,
//     encryption keys or token. Older rehearsals did not store --expect-key.
package document
