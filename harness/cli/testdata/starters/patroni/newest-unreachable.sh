#!/bin/bash
# Nothing is changed while the newest node does not answer, and nobody is promoted while its PostgreSQL cannot start.
. ./patroni/lib.sh

switch_over
lose "$members"
at pg-2 'iptables -A INPUT -p tcp --syn --dport 22 -j REJECT' # this test keeps its connection
answers='yes fenced' run 1 restore.sh /tmp/snapshot.db
says 'pg-2 runs Patroni and may have the newest rows' 'nothing was changed'
at "$members" '! ls -d /var/lib/etcd/{member,proxy} 2>/dev/null | grep .' || fail "the script has changed a member"
at 'dcs-3 pg-1' 'systemctl is-active patroni; curl -sf localhost:8008/patroni | grep -q "\"role\": \"replica\""' || fail "a replica has changed"

at pg-2 'iptables -F INPUT; echo "no_such_setting = 1" >>/var/lib/postgresql/shop/postgresql.auto.conf'
answers='yes fenced' run 1 restore.sh /tmp/snapshot.db
says 'shop-pg-2: has not reported its position' 'no node was promoted'
has_no_primary

at pg-2 'sed -i /no_such_setting/d /var/lib/postgresql/shop/postgresql.auto.conf'
run 0 restore.sh /tmp/snapshot.db
has_all_orders
