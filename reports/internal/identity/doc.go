// Package identity decides which reports are runs of the same drill, and gives each drill its title.
//
// Tables, JUnit, trends and the record for auditors all use it, so that they agree.
//
// Two runs are the same drill if all these parts are equal:
//
//   - disaster: the scenario, its victims, their replacement, its complication or interruption, and whether it is the second run
//     of --twice
//   - cluster: its path, the names of its members, its preloaded data, --etcd-arg, and whether Kubernetes runs on it
//   - etcd: the exact version
//   - runbook: its path, and the chosen sections of a Markdown runbook; for a documented procedure, the skipped steps
//
// The seed, the limits, and the runbook's content and arguments may differ. Relative paths are not resolved, so repeat a drill
// from the same directory.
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
//   - A trend compares a drill before and after an etcd upgrade or a rename. It never mixes two different drills from one
//     location.
//   - Each verdict counts as one drill, so --twice makes two. After a failure, the second counts as "not tested".
package identity
