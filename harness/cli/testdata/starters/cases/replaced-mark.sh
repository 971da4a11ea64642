#!/bin/bash
# A replacement is killed before it stops the member. That does not excuse a later run from comparing the data.
. ./lib.sh

run 137 "$(killed_before replace-member.sh 'step ".1" stop_etcd')" m1
stop m3
eventually at m1 'etcdctl put age newer'
stop m1
lose m2
at m3 'echo ETCD_FORCE_NEW_CLUSTER=true >>/etc/default/etcd; systemctl start etcd; sed -i /FORCE/d /etc/default/etcd
    etcdctl put a 1; etcdctl put b 1; etcdctl put c 1'
run 1 replace-member.sh m1
says 'm1 may have writes' 'Type discard'
