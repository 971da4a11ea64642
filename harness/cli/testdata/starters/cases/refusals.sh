#!/bin/bash
# A recovery names missing certificates, missing space and a moved data directory before any change.
. ./lib.sh

lose_quorum
run 1 rebuild.sh m4
says 'is not one of'
run 1 rebuild.sh m3
says 'has no usable data.*rebuild.sh m1'

at m1 'sed -i s,/var/lib/etcd,/srv/etcd, /etc/default/etcd'
at m2 'rm -r /etc/etcd/pki'
at m3 'mount -t tmpfs -o size=100m none /var/lib/etcd'
for command in 'rebuild.sh m1' 'restore.sh /tmp/snapshot.db'; do
    # shellcheck disable=SC2086 # it has two words
    changes_nothing run 1 $command
    says "m1: etcd's data-dir is /srv/etcd" 'm2: /etc/etcd/pki/peer.key is missing' 'm3: needs [0-9]+ MiB free'
    omits 'Type yes'
done
