#!/bin/bash
# rebuild.sh is killed after each phase that changes a host, and run again.
. ./lib.sh

again=$(with_facts rebuild.sh replay_time=1)
for line in replay_survivor 'step ".1" stop_etcd' copy_survivor stage_snapshot swap_cluster start_cluster verify_new_cluster; do
    lose_quorum
    run 137 "$(killed_before rebuild.sh "$line")" m1
    run 0 "$again" m1
    is_recovered new
done

# The next kill follows the replay of the survivor's log.
lose_quorum
stop m1
run 137 "$(edited rebuild.sh 's/^replay_time=20/replay_time=1/; /^ +stop_cluster/i kill -KILL $$')" m1

# This one hits the hosts, between moving the old data aside and installing the new.
run 1 "$(killed_before rebuild.sh 'mv -T ".staged"')" m1
run 0 rebuild.sh m1
is_recovered new
