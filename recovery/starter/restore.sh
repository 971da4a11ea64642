#!/usr/bin/env bash
# Usage: restore.sh [OPTION...] SNAPSHOT
#        restore.sh --list [--prefix PREFIX] [DIRECTORY | FILE...]
#
# Restores etcd from a snapshot. All writes since the snapshot are lost, and old data is moved aside.
# If one of several members still has intact data, use rebuild.sh instead.
# If etcd requires a password, set ETCDCTL_USER=NAME:PASSWORD, so that the script can try a write, and recover Patroni.
# Use the password that was valid when the snapshot was taken.
# SNAPSHOT is a file, s3://BUCKET/KEY, or HOST:/PATH on one of etcd's hosts. If it is an archive of backup.sh, empty machines also
# get their settings and certificates, from their own archives in the same directory.
#
#   --roll-back         replace the data of a cluster that still serves, because keys were deleted or overwritten
#   --list              change nothing: show how many keys each backup has, and how many were added, changed and deleted.
#                       DIRECTORY is a path, s3://BUCKET/PREFIX or HOST:/PATH. The default is the destination in backup.conf.
#   --prefix PREFIX     with --list, count only the keys that begin with PREFIX
#   --archive FILE      an archive for empty machines, instead of those next to SNAPSHOT. It has the forms of SNAPSHOT.
#   --age-identity FILE the private key for an encrypted backup, instead of ~/etcd-backup.key. Repeat it for several keys.
#   --no-backup-job     do not install the backup job on empty machines, and take no backup. Use it to practice on spare machines.
#   --without HOSTS     leave out these hosts, separated by commas. Unreachable hosts without Patroni are left out too. All must be fenced.
#   --staging-dir DIR   copy the snapshot to this directory on each host, instead of etcd's disk
#   --undo HOST:DIR     go back to the data that a recovery has moved aside, as in db-1:before-20300101T120000Z
#   --again REVISION    go back a second time to data that is already restored. The script prints the number when it refuses.
set -euo pipefail
# shellcheck source-path=SCRIPTDIR source=lib/load.bash
source "$(dirname "$(readlink -f "$0")")/lib/load.bash"

options=(--roll-back --list --prefix --without --staging-dir --undo --again --archive --age-identity --no-backup-job)
restarts_etcd=yes
restores_data=yes

main() {
    (($# == 1)) || usage_error "name one snapshot"
    fetch_snapshot "$1"
    choose_hosts
    refuse_repetition
    set_up_empty_hosts "$1"
    finish_earlier_run "Finish the interrupted restore of $1?"

    review_snapshot
    stage_snapshot
    review_again review_snapshot

    stop_cluster
    swap_cluster "${hosts[@]}"
    start_cluster
    verify_new_cluster
}

check_requirements() {
    check_backup_tools
    check_backup_job
}

run_script "$@"
