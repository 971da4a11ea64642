#!/bin/bash
# The cluster follows a server outside Patroni with a delay of an hour. Its leader still has the orders that were just deleted.
. ./patroni/lib.sh

as_postgres() { at pg-1 "cd /; runuser -u postgres -- env PATH=/usr/lib/postgresql/15/bin:/usr/bin $1"; }
on_main() { as_postgres "psql -Atqp 5433 -c '$1'"; }
leader_says() { [[ $(shop sql pg-2 "$1") == "$2" ]]; }
has_delay() { leader_says 'show recovery_min_apply_delay' 1h; }

eventually shop check
shop move pg-2
shop sell
count=$(shop sql pg-2 'select count(*) from paid')

# The main server is a copy that has all the log of the stopped cluster.
as_postgres 'pg_basebackup -h pg-2 -D /tmp/main -c fast -R --no-sync'
as_postgres "pg_ctl start -D /tmp/main -l /tmp/main.log -o '-p 5433 --hba_file=/tmp/main/pg_hba.conf --wal_keep_size=1GB'"
at 'dcs-3 pg-1 pg-2' 'systemctl stop patroni'
as_postgres 'pg_ctl promote -D /tmp/main'
settings='{"loop_wait":2,"standby_cluster":{"host":"pg-1","port":5433,"recovery_min_apply_delay":"1h"}}'
at dcs-1 "etcdctl put /db/shop/config '$settings'; etcdctl put /db/shop/leader shop-pg-2"
at "$nodes" 'systemctl start patroni'
eventually has_delay
eventually leader_says 'select status from pg_stat_wal_receiver' streaming
eventually has_setting "$nodes" standby_cluster

save
on_main 'delete from paid'
eventually leader_says "select pg_last_wal_receive_lsn() >= '$(on_main 'select pg_current_wal_flush_lsn()')'" t
lose "$members"
run 0 restore.sh /tmp/snapshot.db
eventually shop sql pg-2 'select 1'
leader_says 'select count(*) from paid' "$count" || fail "the leader has applied the deletion"
says 'shop-pg-2 is the standby leader of /db/shop'
has_delay || fail "the leader has lost its delay"

as_postgres 'pg_ctl stop -D /tmp/main'
at pg-1 'rm -r /tmp/main /tmp/main.log'
patronictl edit-config --force --quiet --set standby_cluster= --set postgresql.use_pg_rewind=true
eventually shop check
