#!/bin/bash
# The snapshot and two nodes have old dynamic settings, as after a reinit from a backup of PostgreSQL.
. ./patroni/lib.sh
copy=/var/lib/postgresql/shop/patroni.dynamic.json

eventually shop check
shop move pg-2
save
at 'dcs-3 pg-2' "cp -p $copy /root/old.json"
patronictl edit-config --force --quiet --set slots.archive.type=physical
eventually has_setting "$nodes" archive
at 'dcs-3 pg-2' "cp -p /root/old.json $copy"
orders=$(shop check)
lose "$members"

run 1 restore.sh /tmp/snapshot.db
says 'different copies of the dynamic settings: slots.archive.type' 'former primary, shop-pg-2'
at "$nodes" 'systemctl is-active patroni' || fail "Patroni was stopped"

answers='shop-pg-1 yes' run 0 restore.sh /tmp/snapshot.db
has_all_orders
eventually has_setting "$nodes" archive
[[ $(shop sql pg-2 "select count(*) from pg_replication_slots where slot_name = 'archive'") == 1 ]] || fail "the slot was dropped"
patronictl edit-config --force --quiet --set slots=
