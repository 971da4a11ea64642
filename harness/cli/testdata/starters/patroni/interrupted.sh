#!/bin/bash
# A restore is killed again and again, each time later. Meanwhile the former primary cannot start and read the old leader key.
. ./patroni/lib.sh

switch_over
lose "$members"
run 137 "$(killed_before restore.sh 'with_patroni on_nodes stop_node')" /tmp/snapshot.db
run 137 "$(killed_before restore.sh 'verify_new_cluster$')" /tmp/snapshot.db
[[ $(at dcs-1 'etcdctl get /db/shop/leader --print-value-only') == shop-pg-1 ]] || fail "the snapshot lacks the former leader"
! at pg-1 'systemctl start patroni' || fail "Patroni has started with the old keys"
run 1 restore.sh --check
says 'A run is unfinished'
omits 'give that run up'

run 137 "$(killed_before restore.sh 'choose_primary ')" /tmp/snapshot.db
has_no_primary
run 137 "$(killed_before restore.sh 'step .* finish_host')" /tmp/snapshot.db
shop lag
shop sell
orders=$(shop check)
run 0 restore.sh /tmp/snapshot.db
has_all_orders
