#!/bin/bash
# A second run finishes the first, and keeps the writes in between.
. ./lib.sh

lose_quorum
run 137 "$(edited rebuild.sh 's/swap_cluster "..hosts.*/swap_cluster m1; kill -KILL $$/')" m1
run 1 free-quota.sh --check
says 'is unfinished, in the phase swapping' 'To finish it, run: rebuild.sh m1'
run 137 "$(edited rebuild.sh 's/swap_cluster "..unswapped.*/swap_cluster m2; kill -KILL $$/')" m1
run 137 "$(killed_before rebuild.sh 'await_members refuse')" m1
eventually at m1 'etcdctl put age newer'
run 0 rebuild.sh m1
says 'Finish the interrupted'
is_recovered newer
