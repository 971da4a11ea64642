// Package drill runs a scenario: the order of a drill, its deadlines, and its verdict.
//
//	provision → preload → traffic → steady state → fault → recovery →
//	settle → collect evidence → post-recovery tests → check → tear down
//
// An error from Run means that firedrill itself failed. A failure of etcd or of a recovery is always a finding, never an error.
// Only this package has access to both the recovery and the operation log: a recovery sees only hosts, certificates and
// backups, and checks see only evidence. harness/README.md describes the subpackages.
//
// Each command of a runbook or a team is recorded in internal/recoverer/manual/recordcommand.go.
//
// The caller chooses the runtime that provides the hosts.
//
// # A second time
//
// The second drill of --twice has the same seed and arguments, and `"occurrence": "second"` in its report.
//
// The hosts, the workstation and the backups stay as the first drill left them, and that drill's keys must survive. A lost host
// comes back with the original files of --cluster. A full disk's capacity is recalculated, and is larger if many old logs are
// left. For `quota-exceeded`, the members are restarted with a newly reduced quota before the second drill begins.
//
// --keep keeps the hosts after the last drill. One shard runs both drills.
package drill
