// Package revisiongap keeps a drill's traffic from hiding a revision that went backwards.
//
// A drill's backup is seconds old. After a restore without a revision bump, the traffic would pass the old revision within
// seconds, and an application that waits for that revision would recover. With last night's backup it waits for hours. So a
// drill advances the revision after its last backup, and watches whether the restored cluster catches up.
//
// The drill writes to the key /firedrill-revision-gap. It adds as many revisions as its traffic writes in 150 s: 15,000 at 40
// writes per second, and at most 40,000. That takes several seconds, which add to the backup's age and the reported loss.
// After a restore that lowered the revision, applications-work has these results:
//
//   - If the application works while the revision is still behind, and keeps working: held
//   - If the application stays down: violated. The drill then advances the revision. If that repairs the application, the cause
//     is the restore.
//   - If the application works in the end, but was down when the drill's traffic passed the old revision: inconclusive
//
// `firedrill policy` does not advance the revision. Neither does a scenario without backups, `etcd-space-quota`, or a drill that
// keeps its quorum and accepts no restore.
//
// With --kubernetes, the drill does not detect that its traffic has caught up, so a runbook that waits more than 150 s after the
// restore can hide the problem. The hazard `revisions-unique` still reports it.
package revisiongap
