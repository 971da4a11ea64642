#!/bin/bash
# A rollback names the files that have changed. It ends with a backup, and so does its undo.
. ./lib.sh

newest() { echo "m1:$(at m1 'ls /srv/etcd-*-m1.tar.age | tail -n 1')"; }
drop_in=/etc/systemd/system/etcd-backup.service.d
trap 'at "$all" "rm -rf $drop_in /etc/alert.env; systemctl daemon-reload"' EXIT

at "$all" "echo destination=/srv require_mount=no public_keys=$(age-keygen -y ~/etcd-backup.key) >/etc/etcd-backup.conf
    mkdir -p $drop_in; printf '[Service]\nEnvironmentFile=/etc/alert.env\n' >$drop_in/alert.conf; echo PAGER=first >/etc/alert.env
    systemctl daemon-reload; systemctl start etcd-backup"
good=$(newest)
at m1 'etcdctl put age newer; echo PAGER=second >/etc/alert.env'

answers='discard yes' run 0 restore.sh --roll-back "$good"
says 'These files of m1 differ' '^  /etc/alert.env$' 'm3: saved /srv/etcd-'
undo=$(grep -o -- '--undo [^ ]*:[^ ]*' <<<"$output" | tail -n 1)
answers='yes stop' run 0 restore.sh --undo "${undo#* }"
run 0 restore.sh --check
says 'Its snapshot is complete'

lose "$all"
run 0 restore.sh "$(newest)"
is_recovered newer

at "$all" 'rm /srv/etcd-*'
run 1 restore.sh --check
says 'has no archive'
