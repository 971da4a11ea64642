#!/bin/bash
# One host is reinstalled, and its package has started etcd. replace-member.sh finds its archive on another host.
. ./reinstalled/lib.sh

backup "$all"
reinstall m2
start_package m2 /var/lib/etcd/default
changes_nothing run 1 restore.sh --check
says '^m2 +empty ' 'm2: lacks .* etcd-\*-m2.tar.age' 'run: replace-member.sh m2'
omits 'is missing|correct '

changes_nothing run 1 replace-member.sh --age-identity /tmp/absent.key m2
says '/tmp/absent.key is missing'
answers='yes yes' run 0 replace-member.sh m2
says "from m1:$(newest m2)" 'm2: /etc/default/etcd is replaced'
at m2 'grep default /etc/default/.etcd.before-*; rm -r /var/lib/etcd/default; systemctl is-active etcd-backup.timer; systemctl start etcd-backup'
is_recovered new
