#!/bin/bash
# restore.sh --check shows the last backups, fails if no host has a working job, and tries the private key.
. ./lib.sh

at "$all" "echo destination=/srv require_mount=no public_keys=$(age-keygen -y ~/etcd-backup.key) >/etc/etcd-backup.conf
    systemctl start etcd-backup etcd-backup.timer"
run 0 restore.sh --check
says 'm2: last backup: .* UTC, 0 h . min ago, as /srv/etcd-.*-m2.tar.age' 'fits the public keys of m1 m2 m3'
run 1 restore.sh --check --age-identity <(age-keygen 2>/dev/null)
says 'does not open the backups of m1 m2 m3'

at m1 'touch -d "2 days ago" /var/lib/etcd-backup.last'
at m2 'echo destination=/mnt/absent >>/etc/etcd-backup.conf; ! systemctl start etcd-backup 2>/dev/null'
mv ~/etcd-backup.key ~/away.key
trap 'mv ~/away.key ~/etcd-backup.key' EXIT
run 0 restore.sh --check
says 'WARNING: m1: the last backup is older than 25 hours' 'WARNING: m2: .*etcd-backup.service has failed' 'The private key was not tried'

at m3 'systemctl stop etcd-backup.timer'
run 1 restore.sh --check
says 'PROBLEM: m2: .*etcd-backup.service has failed' 'PROBLEM: m3: the backup job is not scheduled' 'no host has a working backup job'

lose "$all"
answers='older yes' run 0 restore.sh /tmp/snapshot.db
says 'has revision 4, and /tmp/snapshot.db only 3' 'The backup has failed on m2'
is_recovered old
