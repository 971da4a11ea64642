// Package appcheck runs the commands of an application that cluster.yaml declares, and records their results and its journals.
// It knows no particular application.
//
// The application counts as working when four checks in a row pass, each with its write if it has one. The drill waits for that:
//
//   - before the first backup, and before the disaster, for up to 2 min. Otherwise the drill is inconclusive
//     (`applications-worked`).
//   - after the recovery, for up to 1 min. Otherwise the drill is violated (`applications-work`).
//   - after a power failure of etcd's recovered hosts, for up to 1 min. Otherwise the drill is violated
//     (`applications-survive-reboot`).
//
// An application that has lost etcd may keep working until its lease ends. The drill therefore first monitors it for the duration
// of the longest lease under its prefix, up to a minute.
//
// The evidence has only the beginning of an output, with placeholders. So the outputs are compared here, and each wait records the
// kind of difference for `applications-unchanged`.
//
// The records are listed before the fault, and at the end of each later wait. Writes are logged until the listing after the
// recovery, as etcd's traffic ends before the post-recovery tests. `records-kept` compares the log with the listings.
//
// The application's outage is the time in which its check or its write failed, from the disaster to the end of the wait after the
// recovery. Keys outside all declared prefixes produce a hint, but do not fail the drill.
//
//   - If the check's host stays down, or the recovery does not complete, the application is not evaluated. After a stop at a
//     complication, the drill waits 5 s for it; see check.OfApplicationsAfterStop.
//   - The power failure skips nodes without etcd.
//   - `policy` does not run `before-strike`.
//   - Keys loaded by --preload-from must stay unchanged, unless they are under a declared prefix.
package appcheck
