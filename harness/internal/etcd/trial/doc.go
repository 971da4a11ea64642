// Package trial implements the post-recovery tests: losing a member, restarting the hosts, and powering lost hosts on again.
// The tests run after the rest of the evidence was collected, and produce their own records. A failure of etcd is recorded, and
// is never returned as an error.
//
// # When tests are skipped
//
//   - If a member does not serve, only the loss of one member is tried. If no member serves, nothing is.
//   - All tests are skipped if a required check has already failed, and a failed test would not change the cause.
//   - The second rule does not apply after --force-new-cluster or a background job. Nor does it if the runbook completed, and the
//     cause is a member that does not serve, a less safe setting, reused revisions, a long outage, or a stale or broken client.
//
// With automatic compaction, the tests compare the members' keys instead of etcd's hashes, and leave out keys with a lease.
package trial
