// Package policy defines a snapshot policy and evaluates it from drills: how long recovery takes, how much data is lost, and
// whether the policy's targets are met.
//
//	Plan     what a policy file holds: a Policy and a Sweep
//	Policy   what its owner decided: how often, how many are kept, where, how they are verified, and the targets
//	Sweep    what is tried: database sizes, value sizes, members, procedures, and the number of runs of each
//	Point    one combination of them (a configuration)
//	Run      one drill of a configuration, reduced to measurements
//	Result   all runs, and what follows from them; its JSON form is what `firedrill policy` keeps
//
// Measured and computed values are kept separate: a Run is one drill, a Summary aggregates runs, a Fit is a linear fit through
// them, and an Alternative is calculated from both. Every output labels which values are computed.
//
// It runs nothing and reads no clock. harness/sweep runs the drills, harness/cli connects
// both, and reports/render shows the result. Plan.NewRun reduces a drill to a Run from its
// report alone, so that stored reports can be counted again.
//
// # Schedules
//
// If the commands or hosts of the job have different schedules, the least frequent must meet the RPO. If only the more frequent
// ones do, or only all hosts together, the RPO is inconclusive.
//
// firedrill cannot read a timer's schedule if it has a `%` specifier, or if the hosts lack `systemd-analyze`. Then
// `backup-schedule` is inconclusive, and the RPO cannot pass. A script has no schedule, so the answer says that the interval was
// not checked.
//
// # Figures
//
//   - Measured figures are the median and the worst run. Five runs add a range that contains the true median with at least 90%
//     probability. The 95th percentile needs 20 runs.
//   - Computed times come from a straight line, fitted to each phase's time against the database size. That needs three sizes
//     with two runs each. A line is left out if its R² is below 0.9, or if its fixed time or its growth is negative. If the fixed
//     time is negative only within the noise of the measurements, the line is fitted through zero.
//
// # The lines of a runbook
//
// The full result lists the lines or tasks that take at least 2% of the time, and marks two kinds. The terminal shows the three
// slowest.
//
//   - A line grows if it is clearly slower with a larger database.
//   - A fixed sleep is Ansible's `pause`, or a `sleep` outside a loop that waits for a condition.
//
// Only time within the outage counts, and lines that run at once share it equally. A function that passes its arguments on, as to
// `ssh`, counts for the line that calls it. In a background job, only `ssh` sessions are timed; the rest counts for the line that
// waits.
//
// The backup job runs with its own retention and store. The RTO applies to etcd and to each application. A run in which an
// application loses more records than are allowed fails the sweep, even if the statistics exclude that run.
//
// # Large databases
//
// The sweep's smaller sizes measure the data loss, and run the post-recovery tests. If it has none, it adds drills with 32 MiB of
// generated data, also to a sweep of the user's own snapshot. There, an added drill that fails is inconclusive, because it lacks
// the user's keys. The RPO is computed with the longest backup of the sizes that the user chose.
//
//   - Drills write their backups under `firedrill-drill-…/` in the policy's `store`, and remove it at the end.
//   - firedrill raises etcd's quota for a large database, except in system containers. Those use the quota in the configuration.
//
// # The columns of a comparison
//
//   - history: the minimum age of the oldest snapshot, which is how long the user has to notice damaged data
//   - stored: the size of all retained snapshots, uncompressed
//   - possible loss: the interval plus the longest backup. One failed backup adds another interval.
//   - data moved: the bytes that all machines received while the runbook ran, including the drill's own writes. For a built-in
//     procedure, the copies of the backup.
//   - computed at: the worst recovery time, plus the time that the moved data takes on one link of --link-speed. Latency is not
//     included.
//   - RTO, RPO: the targets, at this link speed and interval. "Not proven" means that the sweep lacks runs or measurements.
package policy
