#!/usr/bin/env bash
# Usage: rebuild.sh [OPTION...] SURVIVOR
#
# Rebuilds etcd from the database of SURVIVOR, after quorum is lost for good. Writes that are only in its log can be lost, and
# old data is moved aside. Unlike --force-new-cluster, it bumps the revision and changes the cluster ID, which locks old members out.
# The database, with any secrets in it, passes through a private directory in this machine's $TMPDIR.
# If etcd requires a password, set ETCDCTL_USER=NAME:PASSWORD, so that the script can try a write, and recover Patroni.
# An empty machine gets its settings and certificates from its newest archive of backup.sh.
#
#   --archive FILE      an archive for empty machines, instead of their newest. It has the forms of restore.sh's SNAPSHOT.
#   --age-identity FILE the private key for the archives, instead of ~/etcd-backup.key. Repeat it for several keys.
#   --no-backup-job     do not install the backup job on empty machines, and take no backup
#   --without HOSTS     leave out these hosts, separated by commas. Unreachable hosts without Patroni are left out too. All must be fenced.
#   --staging-dir DIR   copy the snapshot to this directory on each host, instead of etcd's disk
#   --undo HOST:DIR     go back to the data that a recovery has moved aside, as in db-1:before-20300101T120000Z
#   --again REVISION    go back a second time to data that is already restored. The script prints the number when it refuses.
set -euo pipefail
# shellcheck source-path=SCRIPTDIR source=lib/load.bash
source "$(dirname "$(readlink -f "$0")")/lib/load.bash"

options=(--without --staging-dir --undo --again --archive --age-identity --no-backup-job)
restarts_etcd=yes
restores_data=yes

main() {
    (($# == 1)) || usage_error "name one survivor"
    choose_survivor "$1"
    choose_hosts
    refuse_repetition
    set_up_empty_hosts
    finish_earlier_run "Finish the interrupted rebuild from $1?"

    review_survivor
    review_again review_survivor

    replay_survivor
    stop_cluster
    copy_survivor
    stage_snapshot
    swap_cluster "${hosts[@]}"
    start_cluster
    verify_new_cluster
}

check_requirements() { check_local_space "$largest_bytes"; }

run_script "$@"
