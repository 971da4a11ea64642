#!/bin/bash
# A stale member that was forced into a cluster of its own does not silently replace the others' writes.
. ./lib.sh

stop m3
eventually at m1 'etcdctl put age newer'
stop 'm1 m2'
at m3 'echo ETCD_FORCE_NEW_CLUSTER=true >>/etc/default/etcd; systemctl start etcd; sed -i /FORCE/d /etc/default/etcd
    etcdctl put a 1; etcdctl put b 1; etcdctl put c 1'

answers='yes yes yes' changes_nothing run 1 replace-member.sh m1,m2
says 'm1 may have writes that the cluster on m3 lacks'
