#!/bin/bash
# pg_hba forbids each node a replication connection to itself, so a node without a leader does not report its timeline.
. ./patroni/lib.sh

reload() { at "$nodes" "sed -i '$1' /etc/patroni/config.yml; systemctl kill --kill-who main -s HUP patroni"; }
is_forbidden() { at "$nodes" 'grep -q reject /var/lib/postgresql/shop/pg_hba.conf'; }

switch_over
reload 's/pg_hba: \[/&host replication all samehost reject, /'
eventually is_forbidden
at 'dcs-3 pg-1' 'systemctl stop patroni' # after the reload, they fetch the orders
shop sell
orders=$(shop check)
lose "$members"

run 137 "$(killed_before restore.sh 'choose_primary ')" /tmp/snapshot.db
at dcs-1 '! etcdctl get --prefix /db/shop/members/ | grep timeline' || fail "a node has reported its timeline"
run 0 restore.sh /tmp/snapshot.db
says 'shop-pg-1: timeline' 'shop-pg-2 is the primary of /db/shop'
has_all_orders
reload 's/host replication all samehost reject, //'
