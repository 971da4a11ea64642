#!/bin/bash
# restore.sh --check reads each member's newest archive, but never before its advice. cron mails an archive that was not read.
. ./lib.sh

# nightly STATUS SCRIPT keeps only standard error, as the manual's line for cron does.
nightly() { run "$1" -c "bash $2 --check >/dev/null"; }

at "$all" "echo destination=/srv require_mount=no public_keys=$(age-keygen -y ~/etcd-backup.key) >/etc/etcd-backup.conf
    systemctl start etcd-backup etcd-backup.timer"
run 0 restore.sh --check
says 'Reading m1:/srv/.*-m1.tar.age' 'Reading m2:/srv/.*-m2.tar.age' 'Reading m3:/srv/.*-m3.tar.age'
omits 'was (not )?read'

at m1 'truncate -s 1000 /srv/etcd-*'
nightly 1 restore.sh
says 'PROBLEM: m1: its newest archive cannot be restored'
omits 'm[23]:'

mv ~/etcd-backup.key ~/away.key
trap 'mv ~/away.key ~/etcd-backup.key' EXIT
nightly 0 restore.sh
says 'WARNING: No archive was read, because .*etcd-backup.key is missing'
nightly 0 "$(with_facts restore.sh warn_of_unread_archives=no)"
omits .

at "$all" "echo ETCD_QUOTA_BACKEND_BYTES=$((8 << 20)) >>/etc/default/etcd; systemctl restart --no-block etcd"
has_data "$all" new
fill 12
run 1 restore.sh --check --age-identity ~/away.key
says 'run: free-quota.sh'
omits Reading
[[ ${output%%last backup*} == *free-quota.sh* ]] || fail "the advice has waited for the storage"
