#!/bin/bash
# The snapshot names the right leader, and the replicas lack its last orders.
. ./patroni/lib.sh

eventually shop check
shop move pg-2
save
shop lag
shop sell
orders=$(shop check)
lose "$members"
run 0 restore.sh /tmp/snapshot.db
says 'shop-pg-2 is the primary of /db/shop'
has_all_orders
