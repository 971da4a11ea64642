#!/bin/bash
# restore.sh is killed after each phase that changes a host, and run again.
. ./lib.sh

for line in start_upload stage_snapshot review_again 'step ".1" stop_etcd' swap_cluster start_cluster 'await_members refuse' 'finish$'; do
    lose "$all"
    run 137 "$(killed_before restore.sh "(.* \|\| )?$line")" /tmp/snapshot.db
    run 0 restore.sh /tmp/snapshot.db
    is_recovered old
done
