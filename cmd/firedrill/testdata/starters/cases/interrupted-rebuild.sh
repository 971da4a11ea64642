#!/bin/bash
# A second run finishes the first, and keeps the writes in between.
. ./lib.sh

lose_quorum
run 137 "$(killed_before rebuild.sh 'each swap_data "..hosts')" m1
run 137 "$(edited rebuild.sh 's/each swap_data "..pending.*/swap_data m1; kill -KILL $$/')" m1
run 137 "$(killed_before rebuild.sh 'await_members')" m1
eventually at m1 'etcdctl put age newer'
run 0 rebuild.sh m1
says 'Finish the interrupted'
has_data "$all" newer
at "$all" '! find /var/lib/etcd /wal -name ".*" | grep .'
