// Package appcheck runs the check of an application that cluster.yaml declares, and records its results. It knows no
// particular application, and judges nothing.
//
// The application counts as working when four checks in a row pass. The drill waits for that:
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
// The result shows the application's outage below etcd's. That is the time in which the check failed, from the disaster to the
// end of the wait after the recovery. `firedrill policy` and game days show it too. Keys outside all declared prefixes produce a
// hint, but do not fail the drill.
//
//   - If the check's host stays down, or the recovery does not complete, the application is not evaluated.
//   - The power failure skips nodes without etcd.
//   - `policy` does not run `before-strike`.
//   - Keys loaded by --preload-from must stay unchanged, unless they are under a declared prefix.
package appcheck
