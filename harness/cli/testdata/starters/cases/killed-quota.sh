#!/bin/bash
# free-quota.sh is killed after each phase that changes a host, and run again.
. ./lib.sh

stop "$all"
at "$all" "echo ETCD_QUOTA_BACKEND_BYTES=$((4 << 20)) >>/etc/default/etcd"
start "$all"
has_data "$all" new
for line in 'compact$' 'defragment "' 'step ".host" probe 60' 'disarm$' verify_quota; do
    fill 50
    run 137 "$(killed_before free-quota.sh "$line")"
    run 0 free-quota.sh
    at m1 'etcdctl put age new'
    is_recovered new
done
