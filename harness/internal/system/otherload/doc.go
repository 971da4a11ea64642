// Package otherload measures the work of programs that have nothing to do with firedrill. A large restore keeps a machine
// busy by itself, so late timers and slow fsyncs do not show whether its time is reliable.
//
// It reads Linux's /proc. On other systems, and if the hosts' processes are not visible there, the load is unknown.
//
// # Unreliable times
//
// A drill rates the times of its recovery by these rules:
//
//   - Other programs used a quarter of the CPUs, and less than a quarter was idle. The times are unreliable.
//   - The database has at least 48 MiB. Other programs used under 15% of the CPUs, and under 10 MiB/s of the disks. The times are
//     reliable, because the restore itself caused any stalls.
//   - The machine lost half of the time, and other programs cannot be ruled out. The times are unreliable.
//   - The machine stalled in a drill. The times are unreliable, unless quorum was lost, and the lost time is at most 5% of the
//     time until a restored member starts.
//
// The first matching rule applies. Missing the RTO by no more than the lost time is inconclusive, even if the times are reliable.
// In the second rule, only a pause of the whole machine for more than 5 s counts as lost time.
//
// firedrill finds other programs in /proc. The first two rules do not apply if it cannot see its hosts there, as with pods, or
// from inside a container. The second does not apply to drills that run in parallel. Only root sees the disk use of other users.
package otherload
