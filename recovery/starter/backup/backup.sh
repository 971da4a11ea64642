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
    check_destination
    begin_backup
    require_quorum

    pack_files
    save_snapshot
    verify_snapshot
    publish "etcd-$stamp-$host.tar.age"

    require_all_files
    prune "etcd-$stamp-$host.tar.age"
    record_success
}

library=${BASH_SOURCE[0]%/*}/../lib
source "$library/../backup/job.bash"
source "$library/../backup/files.bash"
source "$library/../backup/store.bash"
source "$library/common.bash"
source "$library/database.bash"
source "$library/storage.bash"
source "$library/host/probe.bash"
source "$library/host/settings.bash"
source "$library/host/tools.bash"
source "$library/host/docker.bash"

main "$@"
