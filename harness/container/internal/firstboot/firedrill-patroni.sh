#!/bin/sh
# firedrill-patroni COMMAND PREFIX tests the database of the Patroni cluster with that prefix. Only a drill's hosts have it.
#
#   check         fails unless exactly one server is the primary
#   write NUMBER  commits a row
#   list          prints the numbers of the primary's rows
#   switch-over   moves the primary, and makes the former one fall behind
set -eu
library=/usr/local/lib/firedrill-patroni

fail() {
    echo "$*" >&2
    exit 1
}

[ $# -ge 2 ] || fail "usage: firedrill-patroni check|list|switch-over PREFIX, or firedrill-patroni write PREFIX NUMBER"
[ -f "$library${2%/}.sh" ] || fail "no host with system.patroni has a Patroni with the prefix $2: correct the application in cluster.yaml"

# The file sets PGUSER, PGHOST and PGPORT, and these. A server is HOST:POSTGRES_PORT:API_PORT.
servers='' shares_hosts=false needs_replica=false
# shellcheck source=/dev/null
. "$library${2%/}.sh"
export PGUSER PGHOST PGPORT PGDATABASE=postgres PGCONNECT_TIMEOUT=2 PGOPTIONS=--client-min-messages=error

psql() { "$library.bin/psql" -XAtq -v ON_ERROR_STOP=1 "$@"; }

on_primary() { psql -d target_session_attrs=read-write -c 'create table if not exists firedrill_records (number bigint)' -c "$1"; }

# on SERVER STATEMENT
on() {
    address=${1%:*}
    psql -h "${address%:*}" -p "${address#*:}" -c "$2"
}

# primary prints the only server that is not a replica.
primary() {
    set --
    for server in $servers; do
        if [ "$(on "$server" 'select pg_is_in_recovery()' 2>/dev/null)" = f ]; then set -- "$@" "$server"; fi
    done
    [ $# != 0 ] || fail "no server is the primary"
    [ $# = 1 ] || fail "$# servers are primaries"
    echo "$1"
}

streams() { [ "$(on "$1" 'select status from pg_stat_wal_receiver' 2>/dev/null)" = streaming ]; }

await_replica() {
    echo "waiting until ${1%%:*} follows the primary" >&2
    until streams "$1"; do
        on "$1" 'select pg_reload_conf()' >/dev/null 2>&1 || true # ends the fall_behind of an earlier disaster
        sleep 1
    done
}

# move_primary SERVER. The request names the old leader, so Patroni refuses a repetition after the move.
move_primary() {
    api=http://${1%%:*}:${1##*:}
    request=$(curl -fsS "$api/cluster" | jq -ce '{leader: (.members[] | select(.role == "leader") | .name)}')
    until new=$(primary 2>/dev/null) && [ "$new" != "$1" ]; do
        curl -sS -w '\n' -d "$request" "$api/switchover" >&2 || true
        sleep 0.5
    done
}

# fall_behind SERVER disconnects a replica until its next reload or restart.
fall_behind() {
    echo "waiting until ${1%%:*} falls behind" >&2
    on "$1" "alter system set wal_retrieve_retry_interval = '1h'"
    on "$1" 'select pg_reload_conf()'
    client=$(on "$1" 'select inet_server_addr()')
    while streams "$1"; do
        for sender in $servers; do # PostgreSQL does not end a receiver on request
            on "$sender" "select pg_terminate_backend(pid) from pg_stat_replication where client_addr = '$client'"
        done
        sleep 1
    done
    on "$1" 'alter system reset wal_retrieve_retry_interval'
    # In synchronous mode, this commit waits until Patroni has given up the replica.
    on_primary 'drop table if exists firedrill_change; create table firedrill_change ()'
}

switch_over() {
    case ${DISASTER-} in member-*) return ;; esac # the other members keep etcd's keys

    old=$(primary)
    for replica in $servers; do
        [ "$replica" = "$old" ] || await_replica "$replica"
    done
    move_primary "$old"
    await_replica "$old"

    # If the disaster may destroy the primary, no runbook could save the rows that only it has.
    if ! $needs_replica && { ! $shares_hosts || [ "${DISASTER-}" = data-lost ]; }; then
        fall_behind "$old" >/dev/null
    fi
}

case $1 in
    check) primary >/dev/null && echo "one primary" ;;
    write) on_primary "insert into firedrill_records values (${3:?the number is missing})" ;;
    list) on_primary 'select number from firedrill_records' ;;
    switch-over) switch_over ;;
    *) fail "unknown command: $1" ;;
esac
