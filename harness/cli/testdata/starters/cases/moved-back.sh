#!/bin/bash
# Data that an operator has moved back by hand can be used again, but not by a habitual yes.
. ./lib.sh

lose_quorum
answers='discard yes' run 0 restore.sh /tmp/snapshot.db
at m2 'etcdctl put age newer'
stop "$all"
at m1 'cd /var/lib/etcd; rm -r member /wal/etcd/*; mv before-*/member .; mv member/wal/* /wal/etcd/'

answers='yes yes' run 1 rebuild.sh m1
says 'run: rebuild.sh m2'
answers='discard yes' run 0 "$(with_facts rebuild.sh replay_time=1)" m1
has_data "$all" new
