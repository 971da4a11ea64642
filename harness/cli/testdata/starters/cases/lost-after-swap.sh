#!/bin/bash
# A host is lost after the swap. The others finish the restore, and it is replaced later.
. ./lib.sh

lose "$all"
run 137 "$(killed_before restore.sh start_cluster)" /tmp/snapshot.db
cut_off m3
answers='yes fenced' run 0 restore.sh /tmp/snapshot.db
says 'Finish the interrupted'
has_data 'm1 m2' old

at m3 'iptables -F INPUT'
run 1 restore.sh --check
says 'run: replace-member.sh m3'
answers='takeover yes' run 0 replace-member.sh m3
is_recovered old
