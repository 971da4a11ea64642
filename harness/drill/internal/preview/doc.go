// Package preview implements --dry-run for drills in system containers. It shows how firedrill interprets the cluster and the
// runbook, warns of whatever would stop a drill from starting, and proposes flags for a Markdown runbook. It does not predict
// whether the commands of a runbook or a backup job will work, and it never affects a verdict.
//
// If a drill would refuse the cluster, the dry run still checks the rest, lists all obstacles at the end, and exits with 3. It
// stops earlier at a wrong flag, at mistakes in `cluster.yaml`, and if it cannot read the runbook or the files that start etcd.
//
// Some checks need images or programs:
//
//   - Without the hosts' image, or a Docker engine, the summary uses a list of that image's programs to say which units get a
//     stub. It assumes that the hosts have each program that their Dockerfile names.
//   - Without the image of --image, it says that etcd's flags are "not checked".
//   - To read its help, it runs the etcd of --etcd-bin, or of a downloaded --etcd-version, on this machine. That etcd also
//     checks the configuration, with an added error that keeps it from starting. It checks the type of every key, but the values
//     only of URLs, timeouts, `initial-cluster-state`, `feature-gates`, `logger` and `log-level`.
//
// In JSON, each warning has a `kind`:
//
//   - `obstacle`: The cluster is refused. Standard error lists the reasons.
//   - `misplaced`: A `cluster.yaml` is not read.
//   - `etcd-version`, `etcd-unknown`: The user's nodes run another minor version, or may do so.
//   - `cluster-flag`, `cluster-config`: etcd rejects a flag or a value.
//   - `ignored`: A CronJob's limit is not enforced, or only the drill supplies its credentials.
//   - `backup`: The cluster directory lacks a file of the backup job's unit.
//   - `directory`: A machine of the runbook lacks the directory of --workdir.
//   - `compose`: The cluster's Compose project cannot start as it is written.
//   - `image`: An image of the cluster or of its CronJob is missing.
//   - `mark`: A Markdown block does not run, or may need a flag or annotation.
package preview
