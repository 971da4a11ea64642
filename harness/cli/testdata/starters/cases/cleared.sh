#!/bin/bash
# A second run does not start data that it has not restored.
. ./lib.sh

lose_quorum
run 137 "$(killed_before rebuild.sh 'echo "Starting etcd')" m1
at m2 'rm /wal/etcd/*.wal'
answers=no run 1 rebuild.sh m1
says 'm2 no longer has the restored data' '^m1 +stopped +4 '

at "$all" 'rm -rf /var/lib/etcd/{member,before-*}'
run 1 rebuild.sh m1
says 'm1 has no usable data' 'has kept /var/lib/etcd/.survivor-'
at m2 'cat /var/lib/etcd/.survivor-*.db' >/tmp/saved.db

run 137 "$(killed_before restore.sh 'await_members refuse')" /tmp/saved.db
lose "$all"
run 0 restore.sh /tmp/saved.db
says 'This run starts over'
has_data "$all" new
