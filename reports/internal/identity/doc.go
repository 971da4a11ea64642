// Package identity decides which reports are runs of the same drill, and gives each drill its title.
//
// Tables, JUnit, trends and the record for auditors all use it, so that they agree.
//
// Two runs are the same drill if all these parts are equal:
//
//   - disaster: the scenario, its victims, their replacement, its complication or interruption, and whether it is the second run
//     of --twice
//   - cluster: its path, the names of its members, its preloaded data, --etcd-arg, and whether Kubernetes runs on it
//   - etcd: the exact version
//   - runbook: its path, and the chosen sections of a Markdown runbook; for a documented procedure, the skipped steps
//
// The seed, the limits, and the runbook's content and arguments may differ. Relative paths are not resolved.
//
// A trend compares a drill before and after an etcd upgrade or a rename. It never mixes two different drills from one location.
// Each verdict counts as one drill, so --twice makes two. After a failure, the second counts as "not tested".
package identity
