// Package snapshot finds the newest snapshot where people keep their backups, and fetches it.
//
// A newer file that may be a backup is never passed over for an older one.
//
// The source is never modified. The copy is an unnamed temporary file, which disappears even if this process is killed.
//
// # The rule
//
// A series is a set of files whose paths differ only in a date, a weekday or a counter, and in extensions such as `.gz` and
// `.age`.
//
//  1. Ignore auxiliary files. These are hidden files, `*.part`, `*.sha256`, `lost+found`, chunks of Gardener's uploads, a drill's
//     `firedrill-drill-…/`, and a copy of a data directory that has a backup next to it. If there is another backup, also ignore
//     an upload that may still be running: a `*.partial`, `*.filepart`, `*.tmp` or `*.temp` that changed in the last ten minutes.
//  2. Apply --expect-member. Keep the newest series that has this member in one of its three newest files, and damaged files of
//     an unknown cluster in its folder. If no series has the member, the rehearsal fails.
//  3. Take the last modified file that may be a backup.
//  4. Compare its content, because `cp -r` changes modification times. It is compared with the backup that has the latest date in
//     its name, and with up to 32 undated ones that were modified within a minute of it.
//     The latest Kubernetes Lease wins, or else the highest revision. Between different clusters, the latest date wins.
//     A file that cannot be opened is skipped only if another is known to be newer.
//  5. Compare it with the previous backup, if neither has more than 64 MiB. A different cluster or a lower revision is reported.
//  6. Apply `--pick random`. If the newest is intact, take any backup that is not archived.
//  7. Look for other clusters. Read one backup of each other series, and those of the same series within ten minutes of the
//     newest. `right-cluster` is inconclusive if one is from another cluster or unreadable, or if there are more than eight.
//     --expect-member or --expect-key resolves the ambiguity.
//
// If the chosen file is unreadable or archived, or a directory is unreadable, there is no verdict.
//
// Dates in names may have the forms `2026-12-26`, `20261226-0300`, `2026/12/26` and `2026-12-26T03_00_00Z`, or be Unix time. A
// date that ends with the year is ignored, because the day or the month may come first.
//
// Steps 2 and 4 to 7 download additional backups, which does not count towards --max-restore-time. A prefix that matches one
// series saves most of step 7.
//
// # Files that may be backups
//
// The first matching rule says whether a file counts as a backup:
//
//   - It contains a database, even a partial one: yes.
//   - It is a certificate, a key, a signature or a script: no.
//   - It is encrypted or encoded as text, ends in `.json`, `.yaml`, `.txt`, `.pem` or `.out`, and has 16 KiB or more, or a name
//     like `etcd.db.json`: yes, unless named like `key.json` or `log.txt`.
//   - It is named like a log, a lock, a checksum or metadata; is a program, a document, or an archive without a snapshot: only in
//     the previous backup's series.
//   - It is plain text, is not named like a database or an archive (`.db`, `.snap`, `.tar`), and the largest file of its series
//     is not a backup: only in the previous backup's series.
//   - It is encrypted, encoded as text, damaged, unreadable or archived; is binary or base64 of 4 KiB or more; is named like a
//     backup: yes.
//   - It is anything else: only in the previous backup's series.
//
// # Skipped files
//
// The rehearsal is inconclusive if it skipped a newer file that it could not identify. That includes a `*.part`,
// an upload that may still be running, and a backup that --expect-member left out and that cannot be opened.
//
// A newer file does not count if it is one of these:
//
//   - any other auxiliary file of step 1, or a Gardener delta
//   - a backup that was opened or compared. In a series that --expect-member left out, the three newest files stand for the rest.
//   - a certificate, a key, a script, a program, a document, or an archive without a snapshot
//   - readable text that is named like a log, a lock, a checksum or metadata
//   - another file with such a name and less than 16 KiB, such as `etcd.db.sig`. The extensions `.json`, `.yaml`, `.txt`, `.pem`
//     and `.out` are not enough here, because an encoded backup may have them too.
//
// # Several clusters
//
// Two backups belong to the same cluster if they share a member's name and ID.
//
// A series that ended more than a day ago belongs to the same cluster if it shares a member's name, or the UID of
// kube-controller-manager's Lease. If it cannot be read, it is ignored when it is archived or is in the newest backup's folder.
// So are files that end in `.tmp` or `.partial`, unless one is the newest.
//
// A backup from before a restore with a revision bump also belongs to the same cluster. In another series, it must be older than
// all of the newest backup's series.
//
// The starter job's archives form a series for each host and cluster ID, and step 7 reads one backup of each other ID. The newest
// backup may be of a copy if an older cluster with the same members was still backed up after its own cluster had begun. The same
// applies to an older machine with the same name and cluster ID, which the names of the job's history files show. `not-a-copy` is
// then inconclusive. --expect-member and --expect-key do not change that, because a copy has the same members and keys.
//
// If two clusters write into one series more than ten minutes apart, only step 5 notices. --expect-member then takes the right
// one, and fails if the other has a backup that is more than twelve hours newer.
//
// # Age
//
// --max-age applies to the newest backup, even with `--pick random`. Both of these must be within the limit:
//
//   - the file's modification time
//   - the latest `renewTime` of any Kubernetes Lease in it
//
// Leases are searched under any prefix, in the last 16 MiB of writes; a large value counts as 4 KiB. Future-dated Leases are
// ignored; if there are no others, the check is inconclusive. If there are none, or they are encrypted, only the modification
// time counts.
//
// # Gardener's deltas
//
// Delta snapshots in the folder of the newest backup belong to it if they have later revisions. The check `deltas-whole` examines
// them, but the rehearsal restores the full snapshot alone.
package snapshot
