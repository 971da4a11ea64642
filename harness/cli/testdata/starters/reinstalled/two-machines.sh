#!/bin/bash
# Two hosts are reinstalled, and the survivor is behind the last backup. Only this machine has the archives, at backup.conf's destination.
. ./reinstalled/lib.sh

stop m1
eventually at m2 'etcdctl put age newer'
backup 'm2 m3'
rm -rf /tmp/store
mkdir /tmp/store
at m1 'tar -cC /srv .; rm /srv/etcd-*' | tar -xC /tmp/store
reinstall 'm2 m3'

script=$(with_facts rebuild.sh replay_time=1)
changes_nothing run 1 "$script" m1
says 'has no etcd-\*-m2.tar.age'
echo 'destination="/tmp/store"  # mounted' >"${script%/*}/backup.conf"
answers='yes yes' run 1 "$script" m1
says 'm3 gets its settings and certificates from /tmp/store/' 'm3.tar.age has revision 5, and the data of m1 only 4' 'Type older'
answers='older yes' run 0 "$script" m1
is_recovered new
