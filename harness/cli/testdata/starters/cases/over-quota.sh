#!/bin/bash
# The snapshot is larger than the quota of the hosts. That is no success, and the advice works.
. ./lib.sh

fill 12
save m1 /tmp/large.db
lose "$all"
at "$all" "echo ETCD_QUOTA_BACKEND_BYTES=$((8 << 20)) >>/etc/default/etcd"
run 1 restore.sh /tmp/large.db
says 'may exceed the quota on m1' 'exceeded its quota.* of 8 MiB.*run: free-quota.sh'
run 1 free-quota.sh --check
says 'PROBLEM: .*exceeded its quota'
run 0 free-quota.sh
at m1 'etcdctl put age newer'
is_recovered newer
