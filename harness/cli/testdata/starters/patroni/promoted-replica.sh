#!/bin/bash
# A lagging replica was promoted, and has since overtaken the former primary in both timeline and position. The operator must choose.
. ./patroni/lib.sh

switch_over
at 'dcs-3 pg-1' 'systemctl kill --kill-who main -s STOP patroni' # they would fetch the orders, or take over
at pg-2 'systemctl stop patroni'
lose "$members"
shop sql pg-1 'select pg_promote()' 'create table later as select generate_series(1, 100000)' 'select pg_switch_wal()' checkpoint
at 'dcs-3 pg-1' 'systemctl kill --kill-who main -s CONT patroni'

answers='yes fenced' run 1 restore.sh /tmp/snapshot.db
says 'they have diverged' 'no node was promoted'
has_no_primary
answers='yes shop-pg-2' run 0 restore.sh /tmp/snapshot.db
has_all_orders
for host in dcs-3 pg-1; do eventually at pg-2 "patronictl -c /etc/patroni/config.yml reinit --force --wait shop shop-$host | grep Success"; done
