#!/bin/bash
# Hosts that have formed an empty cluster do not replace the survivor's data, and do not block its recovery.
. ./lib.sh

stop m1
lose 'm2 m3'
start 'm2 m3'
eventually at m2 'etcdctl put age empty'

run 1 restore.sh --check
says 'm1 has newer data than the cluster that serves'
answers='yes yes' run 1 replace-member.sh m1
says 'm1 may have writes'
answers='discard yes yes' run 1 restore.sh /tmp/snapshot.db
says 'm2 has quorum, but is behind' 'Type stop'

answers='yes stop' run 0 "$(with_facts rebuild.sh replay_time=1)" m1
has_data "$all" new
