#!/bin/bash
# The snapshot's leader has become a replica, and its Patroni was stopped before the disaster. It starts again, and follows.
. ./patroni/lib.sh

switch_over
at pg-1 'systemctl stop patroni'
lose "$members"
run 0 restore.sh /tmp/snapshot.db
says 'shop-pg-1: timeline' 'shop-pg-2 is the primary of /db/shop'
has_all_orders
replica_has_orders() { [[ "$(shop sql pg-1 'select count(*) from paid') paid orders" == "$orders" ]]; }
eventually replica_has_orders
