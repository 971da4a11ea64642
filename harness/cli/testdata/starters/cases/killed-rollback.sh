#!/bin/bash
# A rollback is killed again and again, each time later. The same command finishes it, and it can still be undone.
. ./lib.sh

answers='discard yes'
run 137 "$(killed_before restore.sh 'step ".1" stop_etcd')" --roll-back /tmp/snapshot.db
at m2 'etcdctl put age newer'
stop m1
at m2 'etcdctl put age newest'
run 137 "$(killed_before restore.sh swap_cluster)" --roll-back /tmp/snapshot.db
says 'discards 3 writes: '

# Only m2 gets the new data.
# shellcheck disable=SC2016 # the script expands it
run 137 "$(edited restore.sh 's/^( +swap_cluster) "\$\{hosts.*/\1 m2; kill -KILL $$/')" --roll-back /tmp/snapshot.db
run 137 "$(killed_before restore.sh 'finish$')" --roll-back /tmp/snapshot.db
has_data "$all" old
at m1 'etcdctl put after rollback'

answers=yes run 0 restore.sh --roll-back /tmp/snapshot.db
says 'which are KEPT'
[[ $(at m1 'etcdctl get after') ]] || fail "the write after the rollback is lost"

answers='yes stop' run 0 restore.sh --undo "$(sed -n 's/.*run: restore.sh --undo //p' <<<"$output" | tail -n 1)"
is_recovered newest
