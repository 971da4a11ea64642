// Package scenarios is the catalogue of documented disasters, with one file per source document.
//
// Scenarios run on processes, containers and pods, except that pods have no network or disk faults. All is an explicit
// list, in the order in which they are shown.
//
// # The hosts that a disaster affects
//
// After `quorum-lost`, the data of any survivor is accepted. If the user names less than a majority there, all hosts but one are
// lost.
//
// # The reduced quota of quota-exceeded
//
// To fill the database in seconds, the drill reduces the quota: to about 60 MiB with the default traffic, and to about twice that
// on a game day. Preloaded data adds to that: a snapshot from --preload-from adds its size and an eighth.
// `etcdctl endpoint status` and etcd's log show the reduced quota. The files keep their own, whether it is in a flag, a variable
// or a configuration file. The result names both under `assumed`.
//
//   - If the runbook restarts etcd with the same quota, a smaller one, or one that the user's real database would fill to more
//     than 90%, etcd gets the reduced quota, also after a reboot.
//   - If the runbook restarts etcd with a larger quota, etcd gets that quota.
//
// A runbook may compute its new quota from the reduced one, or from the database's size. So if it sets a quota that leaves the
// reduced one in force, the drill is inconclusive when the database is still full. It is also inconclusive when the new quota is
// between the reduced and the configured one, unless the user passes `--expect-setting quota-backend-bytes`.
//
//   - etcd's automatic compaction does not shrink the database, so it does not end the disaster. If it has removed the old
//     revisions before the runbook starts, `assumed` says so. If a job of the user's has defragmented a member or disarmed the
//     alarm by then, the drill is inconclusive.
//   - After the alarm is disarmed, the drill's clients need about five minutes or more to fill the reduced quota again. The drill
//     is then inconclusive. It refuses a --rate and --value-size that would need more than 256 MiB for that time.
//   - The drill refuses a cluster without a quota, --maintenance and --invite. With --kubernetes, it refuses an etcd that has a
//     configuration file.
//
// `etcd-space-quota` sets the quota 16 MiB above the space that the cluster needs before the fault. There is no automatic
// compaction, so the clients fill the quota again a few minutes after the recovery. That fails `space-freed`. To prevent it, set
// --auto-compaction-retention, or raise the quota.
//
// # A member that cannot start
//
//   - The drill flips a bit in the write-ahead log and kills etcd, but does not reboot the host.
//   - The member's database is intact.
package scenarios
