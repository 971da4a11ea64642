#!/bin/bash
# Configuration management starts etcd between the stop and the swap. No empty cluster serves, and the recovery goes on.
. ./lib.sh

lose_quorum
begin a "$(paused_before rebuild.sh copy_survivor)" m1
reply a yes
reaches a paused
for host in $all; do
    ! at "$host" 'systemctl reset-failed etcd; timeout 60 systemctl start etcd' || fail "etcd has started on $host"
done
reply a ''
ends a
((status == 0)) || fail "the rebuild exited with $status"
is_recovered new
