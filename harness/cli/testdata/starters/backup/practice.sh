#!/bin/bash
# A copy on spare machines neither removes nor stops the backups of production. The same hosts play both parts.
. ./lib.sh

job() { at "$1" 'systemctl start etcd-backup || { journalctl -u etcd-backup -n 5; exit 1; }'; }

at "$all" "echo destination=/srv keep=1 keep_days=1 require_mount=no public_keys=$(age-keygen -y ~/etcd-backup.key) >/etc/etcd-backup.conf
    rm -f /srv/.etcd-*"
job "$all"
at 'm2 m3' 'tar -cC /srv .' | ssh root@m1 'tar -xiC /srv'
archive=$(at m1 'ls /srv/*-m1.tar.age')
at m1 "for day in 1 2 3; do touch /srv/etcd-2020010\${day}T000000Z-${archive#*Z-}; done"
production=$(at m1 'ls -d /srv/*' | xargs)

stop "$all"
at "$all" 'rm -rf /root/production; mkdir /root/production; cp -a /var/lib/etcd/member /wal/etcd /root/production/'
lose "$all"
at "$all" 'systemctl disable --quiet --now etcd etcd-backup.timer
    tar -cf /root/job.tar -C / opt/etcd-backup/backup.sh etc/systemd/system/etcd-backup.service etc/systemd/system/etcd-backup.timer
    rm -r /etc/etcd /etc/default/etcd /etc/etcd-backup.conf /opt/etcd-backup /etc/systemd/system/etcd-backup.*
    systemctl daemon-reload'
answers='yes yes' run 0 restore.sh --no-backup-job --age-identity <(cat ~/etcd-backup.key) "m1:$archive"
says 'will not be scheduled on m1 m2 m3'
at "$all" 'test ! -e /opt/etcd-backup/backup.sh && ! systemctl start etcd-backup && ! systemctl is-active etcd-backup.timer' ||
    fail "the job is installed"
at "$all" 'tar -xf /root/job.tar -C /; systemctl daemon-reload' # as if the copy had got the job
job m1
at m1 "ls $production" || fail "the copy has removed a backup of production"

lose "$all"
answers=no run 1 restore.sh "m1:$archive"
says 'WARNING: The cluster [0-9a-f]{16} has backups in the same place'

at "$all" 'rm -f /var/lib/etcd/.recovery; mv /root/production/member /var/lib/etcd/; mv /root/production/etcd /wal/'
start "$all"
has_data "$all" new
job m1
at m1 "test -e $archive; test ! -e /srv/etcd-20200101T000000Z-${archive#*Z-}" || fail "production has not pruned its own backups"
at "$all" 'systemctl enable --quiet --now etcd-backup.timer'
