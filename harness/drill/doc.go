// Package drill runs a scenario: the order of a drill, its deadlines, and its verdict.
//
//	provision → preload → traffic → steady state → strike → recovery →
//	settle → collect evidence → trials → check → tear down
//
// An error of Run means that the harness broke. A failure of etcd or of a recovery is always a finding, never an error.
// Only this package sees both the recovery and the ledger: a recovery gets its site, and checks get evidence.
// harness/README.md shows the packages below it.
//
// Each command of a runbook or a team is recorded in internal/recoverer/manual/recordcommand.go.
//
// The caller chooses the runtime that provides the hosts.
package drill
