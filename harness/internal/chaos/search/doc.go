// Package search runs generated fault schedules until one fails a check or time runs out, and then shrinks the failing
// schedule. The caller supplies the function that runs a drill. This package decides which evidence is kept.
//
// About half of the schedules begin on an aged cluster, whose members have a Raft snapshot, a truncated log and a compacted
// history. A member that joins such a cluster receives a snapshot from the leader. The other schedules begin on a new cluster,
// whose members replay their whole log at each start. Some etcd bugs appear in only one of the two.
//
// The first failing schedule ends the search, with exit code 1. For up to ten minutes, firedrill removes events from it while the
// same check still fails. It also tries a new cluster in place of an aged one. Then it replays the smallest schedule four times.
//
// If every schedule passed, the result counts the events that took effect, and names the kinds that were not tried. It also lists
// crashes of etcd that no fault explains. A drill without a verdict is repeated once if an overloaded machine can explain it, or
// if firedrill failed without missing a deadline. Otherwise the schedule stays without a verdict, because a second drill could
// hide a rare hang. Only the drills that the result names keep their evidence.
//
//   - If a supervisor does not restart etcd, as with `Restart=no`, firedrill starts it as an operator would.
//   - Pods have no network or disk faults. Upgrades require `--runtime process`. `lose-host` is left out if `cluster.yaml` has
//     applications.
package search
