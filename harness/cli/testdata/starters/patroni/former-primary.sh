#!/bin/bash
# All nodes have the same position. The former primary wins although it has demoted itself, and although a run was interrupted.
. ./patroni/lib.sh

eventually shop check
shop move pg-1
save
shop move pg-2
orders=$(shop check)
demote_primary pg-2

run 137 "$(killed_before restore.sh 'choose_primary ')" /tmp/snapshot.db
run 0 restore.sh /tmp/snapshot.db
[[ $(grep -o 'timeline .*' <<<"$output" | sort -u | wc -l) == 1 ]] || fail "the nodes are not equal"
says 'shop-pg-2 is the primary of /db/shop'
has_all_orders
at "$nodes" '! ls /run/etcd-recovery.* 2>/dev/null' || fail "the run has left a file"
