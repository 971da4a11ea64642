#!/bin/bash
# A rollback, its undo and a rebuild keep the orders that only the primary has.
. ./patroni/lib.sh

switch_over
run 0 restore.sh --check
answers='discard yes' run 0 restore.sh --roll-back /tmp/snapshot.db
says 'shop-pg-2 is the primary of /db/shop'
has_all_orders

# The data that was moved aside names pg-2. A paused Patroni leaves PostgreSQL running when it stops.
shop move pg-1
shop lag
shop sell
orders=$(shop check)
at pg-1 'patronictl -c /etc/patroni/config.yml pause --wait'
answers='resume yes stop' run 0 restore.sh --undo "$(sed -n 's/.*run: restore.sh --undo //p' <<<"$output" | tail -n 1)"
has_all_orders

switch_over
lose 'dcs-2 dcs-3'
eventually at dcs-1 'curl -s localhost:2379/metrics | grep "^etcd_server_has_leader 0"'
run 0 rebuild.sh dcs-1
has_all_orders
