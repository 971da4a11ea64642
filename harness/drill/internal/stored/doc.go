// Package stored writes, reads and judges the evidence in a run directory.
//
// A new drill and a stored one are judged by the same code, so that `firedrill check` gives the findings that the drill gave.
// For that reason, the package never sees a running cluster.
//
// To excuse a recovery is to make its violations inconclusive, because the drill's environment may have caused them: a
// missing dependency (a lack), an overloaded (starved) machine, or a different version of etcd.
package stored
