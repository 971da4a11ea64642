#!/bin/bash
# Saves this member's snapshot, settings, certificates and keys as one encrypted archive. etcd-backup.timer runs it on every member.
# /etc/etcd-backup.conf has the destination and the public keys. To take a backup now, run: systemctl start etcd-backup
#
# restore.sh reads the archive. So does: age --decrypt --identity KEY ARCHIVE | tar -x
# shellcheck disable=SC2034,SC2154,SC1091 # the files of the library share their variables
set -eo pipefail

main() {
    (($# == 0)) || die "this script takes no argument: its settings are in /etc/etcd-backup.conf"
    ((EUID == 0)) || die "run this script as root"
    forget_success
    read_job_settings /opt/etcd-backup/facts.bash /etc/etcd-backup.conf
    prepare_archive
    archive=etcd-$stamp-r$db_revision-$cluster_id-$host.tar.age
    publish "$archive"
    record_backup "$archive"

    require_all_files
    prune "$archive"
    record_success
}

# test_job DIRECTORY is for install-backup.sh, which has put a new job and its settings there. It changes no backup.
test_job() {
    read_job_settings "$1/facts.bash" "$1/etcd-backup.conf"
    prepare_archive
    require_all_files
    try_destination "$1/beginning"
}

prepare_archive() {
    check_destination
    begin_backup
    require_quorum
    find_tools
    read_cluster_id
    identify_machine
    pack_files
    save_snapshot
    verify_snapshot
}

library=${BASH_SOURCE[0]%/*}/../lib
source "$library/../backup/job.bash"
source "$library/../backup/files.bash"
source "$library/../backup/store.bash"
source "$library/../backup/prune.bash"
source "$library/common.bash"
source "$library/database.bash"
source "$library/storage.bash"
source "$library/host/probe.bash"
source "$library/host/settings.bash"
source "$library/host/tools.bash"
source "$library/host/docker.bash"
source "$library/host/apiserver.bash"

if [[ $# == 2 && $1 == --test ]]; then test_job "$2"; else main "$@"; fi
