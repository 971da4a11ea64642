// Package preview implements --dry-run for drills in system containers. It shows how firedrill interprets the cluster and the
// runbook, and warns of likely problems. It never affects a verdict.
//
// These commands are read:
//
//   - a shell script or Markdown runbook: including those run through `ssh`, `sudo` and `sh -c`, in functions and here-documents,
//     and in the scripts that it starts
//   - a playbook: the tasks `command`, `shell`, `raw` and `script`, also in roles and included files, except those that
//     --arg=--skip-tags=… leaves out
//   - the backup job: those of its cron file, its service or its script, as in a shell script. A script that it starts or sources
//     must be among the cluster's files.
//
// If a drill would refuse the cluster, the dry run still checks the rest, lists all obstacles at the end, and exits with 3. It
// stops earlier at a wrong flag, at mistakes in `cluster.yaml`, and if it cannot read the runbook or the files that start etcd.
//
// Some checks need images or programs:
//
//   - Without the images, or a Docker engine, the dry run uses a list of the images' programs. A playbook's syntax is "not
//     checked".
//   - Without a build of the Dockerfile, it begins its warnings about programs with "unless". It assumes that the hosts have each
//     program that their Dockerfile names.
//   - Without the image of --image, it says that etcd's commands and flags are "not checked".
//   - To read their help, it runs the programs of --etcd-bin, or of a downloaded --etcd-version, on this machine. That etcd also
//     checks the configuration, with an added error that keeps it from starting. It checks the type of every key, but the values
//     only of URLs, timeouts, `initial-cluster-state`, `feature-gates`, `logger` and `log-level`.
//
// In JSON, each warning has a `kind`:
//
//   - `obstacle`: The cluster is refused. Standard error lists the reasons.
//   - `misplaced`: A `cluster.yaml` is not read.
//   - `etcd-version`: The user's nodes run another minor version.
//   - `cluster-flag`, `cluster-config`: etcd rejects a flag or a value.
//   - `ignored`: A CronJob's limit is not enforced, or only the drill supplies its credentials.
//   - `backup`, `directory`, `compose`: A backup path or working directory is wrong.
//   - `etcd-command`, `program`, `image`: A dependency is missing.
//   - `unit`, `container`: The name for etcd's unit or container is wrong.
//   - `network`: `wait_for`, `uri` or a health check with `curl` names a server outside the drill.
//   - `terminal`, `endless`: A command requires a terminal or Ctrl-C.
//   - `ansible`: The playbook does not load.
//   - `mark`: A Markdown block does not run, or may need a flag or annotation.
package preview
