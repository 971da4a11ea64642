#!/bin/bash
# An archive of the release 2a8ddb1e is restored, and its settings work with today's job. The test has put it into /tmp/released.
. ./lib.sh

key=/tmp/released/etcd-backup.key
run 0 restore.sh --list --prefix /firedrill/d246aa74 --age-identity "$key" /tmp/released/*.tar.age
says '01:36:56 +1001869 +288 '
lose "$all"
at m1 'systemctl disable --quiet --now etcd etcd-backup.timer
    rm -r /etc/default/etcd /etc/etcd-backup.conf /opt/etcd-backup /etc/systemd/system/etcd-backup.*
    systemctl daemon-reload'
# The archive's destination has the later backups of this drill, and its certificates expire.
find /mnt/etcd-backups -mindepth 1 -delete
at m1 'find /mnt/etcd-backups -mindepth 1 -delete'
script=$(edited restore.sh 's/^has_expired\(\) .*/has_expired() { false; }/')
answers='yes yes fenced' run 0 "$script" --without m2,m3 --age-identity "$key" /tmp/released/*.tar.age
says 'm1: /etc/etcd/pki/peer.key is replaced' 'm1 will take NO backups until you run install-backup.sh'
[[ $(at m1 'etcdctl get --prefix --keys-only --limit 1 /firedrill/d246aa74') ]] || fail "m1 lacks the archive's data"
at m1 '! systemctl is-active etcd-backup.timer' || fail "the old job is scheduled"

installer=$(copied install-backup.sh)
at m1 'cat /etc/etcd-backup.conf' >"${installer%/*}/backup.conf"
run 0 "$installer" --age-identity "$key" /tmp/cluster m1
at m1 'systemctl is-active etcd-backup.timer'
