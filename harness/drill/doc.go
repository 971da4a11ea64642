// Package drill runs a scenario: the order of a drill, its deadlines, and its verdict.
//
//	provision → preload → traffic → steady state → strike → recovery →
//	settle → collect evidence → trials → check → tear down
//
// An error of Run means that the harness broke. What etcd or a recovery did is never an error, always a finding.
// Only this package sees both the recovery and the ledger: a recovery gets its site, and checks get evidence.
// harness/README.md shows the packages below it.
//
//	run.go                   from the beginning to the verdict
//	order.go, deadlines.go   the order of a drill, and how long each part may take
//	recoverykind.go                   who recovers, and what that changes
//	disaster.go, install.go  from the steady state to the recovery
//	collect.go, trials.go    what came back, and what it stands
//	standstill.go            when waiting for a broken cluster ends
//	judge.go                 the evidence is closed and judged
//	breakage.go, diskfull.go what ends a drill without a verdict
//	options.go, gameday.go   what a user can ask for
//
// It imports no runtime: the caller chooses where hosts come from.
package drill
