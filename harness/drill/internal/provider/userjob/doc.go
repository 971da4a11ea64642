// Package userjob runs the user's own backup job in system containers, and tracks its files through a drill.
//
// A run passes or fails by the files that it writes. Its exit status and output only explain a failure.
//
// # How a job runs
//
//   - A timer's service is started by systemd, with its user, variables and sandbox. The timer is active, but never fires.
//     Missing sandbox paths are created as empty directories owned by the job's user, so copy any that should be files.
//   - A cron command gets its user, the variables of its file and of /etc/environment, and cron's rule for `%`. `cron.service` is
//     a stub.
//   - If the first run exits with an error, it is repeated with a temporary file `0-earlier.db` in each `files` location.
//   - The drill adds only one variable, `FIREDRILL_TASK`.
//   - If the job refuses to overwrite a file with the same date in its name, the drill removes that file and runs the job again.
//
// # Usable backups
//
// A copy of a member's `db` file counts as a backup, with a note. If several hosts take a backup in one run, the runbook may
// restore any of them. Complications hit all files of the newest run.
//
// # The run in the disaster
//
// Between the fault and the recovery by a runbook, the job runs once more on each of its hosts that has survived and is on. It
// does not run on a replacement machine. The time of this run is harness overhead.
//
//   - The run saves a backup, for example of a survivor without a quorum. It is the newest backup, for `{backup}` and for
//     complications too. `cut-at-snapshot` also accepts the last backup before the disaster.
//
//   - The run saves nothing, although a member serves requests. The hazard `backups-continue` is present, unless the cluster has
//     an alarm or a corrupt member.
//
//   - The run leaves a file, a directory or a link that is not a backup. The runbook meets it. If it fails because of that, the
//     cause is `backup-job-leftover`.
//
//   - The run saves a snapshot that is not newer than the last backup, as of an empty cluster. That is not a backup either.
//
//   - The run destroys the last good backup. `backup-survives` fails, and the cause names the job's line.
//
// These rules apply to the run:
//
//   - A restore of the new backup without a bump still fails `revisions-unique`, unlike one of the runbook's own snapshot or of a
//     member's database. If the drill cannot tell which file was restored, the check is inconclusive.
//
//   - If the names of the backups have a date but no seconds, all of them are first backdated by one run, and links to them are
//     corrected. A job that uses one name for several runs, such as an hourly job with the day in the name, meets its last backup
//     instead, unless the cluster still serves requests.
//
//   - An `etcdctl snapshot save` that has no connection after 2 s is stopped with a signal, and its `.part` file is removed. In
//     production it waits for ever, unless it has --command-timeout, --user or their variables, or `timeout` starts it directly.
//     Without these, a backup that the job saves afterwards does not count for `backups-continue`, and `assumed` says that the
//     drill supplied a timeout. If `timeout` limits a whole script, such a backup makes that check inconclusive.
//
//   - The job gets twice the time of its last run, plus 30 s if a member serves requests, or else 10 s. Then it gets SIGTERM, and
//     SIGKILL after 5 s. If it later fails on that host before it asks etcd, `backup-job-works` is inconclusive, because a lock
//     may be left.
//
//   - The run comes before a `booted` replacement starts etcd, so the job does not meet an empty cluster. `assumed` says so.
//
// There is no such run in these cases:
//
//   - The job has lost all its hosts: `backups-continue` is left out. If the cluster still serves requests, `assumed` says that
//     no backup is due.
//   - Kubernetes cannot create a CronJob's Job without etcd, or does not finish it on a surviving node in time. The result is as
//     in the first case.
//   - The disks are full, and the files would have to be backdated. The result is as in the first case.
//   - Quorum is lost, a member still runs, and the drill has applications: A backup of that member would hide what a restore does
//     to them. `assumed` says that no backup is due.
//   - a game day: The team can work from the moment of the fault. `assumed` says that no backup is due.
//   - `prefix-deleted`: The backup after the deletion counts as this run.
//   - `policy`: It measures the loss since the last backup before the disaster.
//
// # When a job fails
//
// To find the failing line, the drill reruns the job's shell scripts with bash tracing. The trace covers functions and sourced
// files of the cluster directory, but not traps or nested scripts. The result names the first of these commands, with its exit
// status and its error:
//
//  1. The first command that failed, and whose failure the script did not handle. One that printed an error is preferred.
//  2. The last command that failed in a condition, unless the script ignored it, or a retry or an alternative after `||`
//     succeeded.
//  3. The last command that removes files, if the job left no new file and did not call `exit` with an error.
//  4. The test or the `exit` at which the script failed.
//  5. The line that starts the job.
//
// If the script stops because `command -v`, `type`, `hash` or `which` does not find a program that the host has, the cause is the
// job's `PATH`. Without `pipefail`, a failure within the last pipeline of a function is not seen.
//
// The drill is inconclusive if the job:
//
//   - needs something that the hosts lack, whatever its exit status: see package lack
//   - fails, and the drill then measures less free space than twice the database and 4 MiB, on Docker's disk, in /tmp or in one
//     of the job's directories. A disk that a fault has filled does not count, and neither does what the job prints about space.
//   - encrypts its backups, and `decrypt` is not set
//   - takes more than two minutes, plus a second for each 32 MiB
//   - times out while this machine is overloaded
//
// # Old backups
//
// A drill cannot change the hosts' clock, so it backdates the job's files. It looks for a timestamp in each new file's path, as a
// Unix time or as a date such as `2027-03-01_0300`, `2027/03/01` or `01-Mar-2027`. It then changes that part of the path and the
// modification time. Links and small text files in `files` that name the backup, such as its checksum, are updated. Runs are the
// schedule's interval apart. A `script` counts as daily.
//
// Before the disaster, the first backup is backdated by one run if its name has no seconds. So the runbook has to choose between
// two real backups, unless the job keeps only one. `policy` skips this step.
//
// In the backups that the runbook finds, the timestamp also changes inside tar and zip archives, and their MD5, SHA and BLAKE2
// checksums in `files` are updated. So is a file elsewhere on the host that has the last backup's path. An encrypted or signed
// archive is only renamed. If a failed command then names the new timestamp, the drill is inconclusive.
//
// After the recovery, and outside the measured time, the job runs with old backups in place. The newest is real, and the rest are
// tiny placeholders with realistic names, ages and owners. The runbook never sees them.
//
// `firedrill test` has this run, and the run in an outage, in only one drill of a plan: see harness.Batch.RetentionDrill.
//
// The placeholders cover 400 consecutive runs in a directory, 110 on a CronJob volume, and 32 in a bucket. A few older ones
// reach back 400 days. `backup-job-works` fails if the job:
//
//   - leaves no new backup, although it does so without the placeholders
//   - prunes by name when names do not sort chronologically, as with `%d-%m-%Y`
//
// If the job exits with an error and keeps its last backup, it may have tried to read a placeholder. The check is then
// inconclusive, as it is if the job also takes no backup without the placeholders.
//
// Unless the job exits with status 0 and removes old backups in each location, the drill repeats that run with tracing. The check is
// inconclusive if the job stopped early: a command failed, or did not find a program or a file, and a later command that may prune
// never ran. So it is if the job did not prune, and called a missing program.
//
// # The run in an outage
//
// The drill then pauses every etcd, and simulates the job's next run. The job may fail, but its newest good backup must survive
// in at least one place, under any name. If that run removes or leaves files, the drill also tries later runs of the same outage:
//
//   - If the job removes an old backup, the drill runs it again when the newest backup has that age, and after 400 days.
//   - If the job leaves a dated file or directory that is not a backup, the drill runs it again with one of these for each failed
//     run, unless the second run cleans them up.
//   - If the job renames its backups, as from `.1` to `.2`, the drill runs it again up to 15 times.
//   - If the job has no date in its names, the drill runs it again after 400 days.
//
// `ETCDCTL_COMMAND_TIMEOUT` makes `etcdctl` fail immediately. If `sudo` or `ssh` drops that variable, a signal stops it after 2
// s. The files are checked when the job exits, or after 30 s. If the job is still waiting or has started etcd, the drill notes
// that and skips later runs.
//
// # Limits of old backups
//
//   - A job that keeps more backups than there are placeholders, or that prunes by size or free space, removes nothing in a
//     drill.
//   - A job that removes only the backups of one day, as with `date -d '7 days ago'`, may find none if the consecutive runs do
//     not reach back to that day.
//   - If the drill had to stop `etcdctl` with a signal, files named `*.part` do not count as leftovers of the failed run.
//   - `-ctime` does not age. After the recovery, neither do dates inside archives, or lists of backups outside `files`.
//   - Names with a counter, only a weekday or an unknown form of date get no placeholders. If the only backup has such a date,
//     the run in an outage is skipped, with a note.
//   - Placeholders are evenly spaced, even if the schedule skips weekends. Work that the job does only on other days is not seen.
//   - A runbook that takes the last of names such as `%d-%m-%Y` fails only on some days. On the others, a note warns of these
//     names.
//
// # The schedule
//
//   - For a timer, the host's `systemd-analyze` reads `OnCalendar=`, `OnUnitActiveSec=` and `OnUnitInactiveSec=`.
//     `RandomizedDelaySec=` is added.
//   - If the job's commands or hosts have different schedules, the result is a range, up to the interval of the least frequent
//     command. The hosts of the starter job take turns, so their runs count together.
//   - The job's own duration and daylight saving time are left out. A `script` has no schedule.
//
// A cron file that Debian's cron refuses, as for `0 0/6 * * *`, or whose schedule never matches, is an error before the drill. A
// timer without a valid recurring schedule fails `backup-job-delivers`. A range such as `mon-sun` works only with cronie: it is
// an error with `cron: debian`, and gets a note if the cluster does not name its cron.
//
// # Buckets
//
// Root, the ssh user and the job's user get dummy credentials for the buckets, unless the files configure the S3 clients.
//
// # The placeholder {backup}
//
// With the backup job, `{backup}` is a file of the last run that survived the disaster. The drill prefers the first location in
// `files`, and then the runbook's own host or the survivor. If no machine that starts the runbook has that file, the drill copies
// it to one: the workstation, or the host of --on that comes first in the cluster's order. `{backup-name}` and `{backup-dir}`
// copy nothing. A failed copy is a failure of the drill and not of the runbook, unless a complication removed the backup or made
// the receiving host unreachable. `{backup-before-deletion}` is chosen and copied in the same way, from the files that have the
// deleted keys.
package userjob
