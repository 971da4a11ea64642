#!/bin/bash
# A restore was never verified, and its cluster has served since. The same command must then restore again.
. ./lib.sh

lose "$all"
run 137 "$(killed_before restore.sh verify_new_cluster)" /tmp/snapshot.db
at m1 'etcdctl put age newer'
run 1 rebuild.sh m1
says 'has quorum' 'is unfinished on m1 m2 m3'

stop "$all"
run 1 restore.sh /tmp/snapshot.db
says 'This run starts over' 'Type discard'
answers='discard yes' run 0 restore.sh /tmp/snapshot.db
is_recovered old
