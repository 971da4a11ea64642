#!/bin/sh
# etcd-partition-majority: no member reaches a majority; repair the network, and restore nothing
#
# after etcd operations guide: failure modes, majority failure
#
# Written by firedrill from the scenario's own steps, for a cluster of m1, m2, m3. Make it yours,
# and try it:
#
#     firedrill run etcd-partition-majority --runbook ./FILE
#
# What stands in for what the document relies on:
# - the repair of the network: firedrill host heal
#
# shellcheck disable=SC2016,SC2154 # what is quoted is for a host's shell; firedrill sets the addresses
set -eu

patience=${PATIENCE:-60} # seconds that any one thing is waited for

step() { echo "== $*"; }

# until_ok COMMAND…: repeats the command until it succeeds, and prints what it printed then.
until_ok() {
    end=$(($(date +%s) + patience))
    until answer=$("$@" 2>&1); do
        if [ "$(date +%s)" -ge "$end" ]; then
            echo "waited $patience s in vain for: $*" >&2
            echo "the last answer: $answer" >&2
            exit 1
        fi
        sleep 1
    done
    printf '%s\n' "$answer"
}

# all_done: waits for what was begun on several hosts at once; fails if it failed on one.
jobs=
all_done() {
    for job in $jobs; do
        wait "$job" || { echo "it failed on a host" >&2; exit 1; }
    done
    jobs=
}

# url PEER|CLIENT HOST: where other members, or clients, reach the etcd on a host.
url() { eval "echo \"\$FIREDRILL_$1_URL_$(echo "$2" | tr - _)\""; }

step '1. find the members that run without a leader'
# from etcd operations guide: failure modes, majority failure
# running members still have their data, so none has to be replaced or restored
for host in m1 m2 m3; do
    until_ok firedrill host exec "$host" -- sh -c 'status=$(etcdctl --endpoints='"$(url CLIENT "$host")"' endpoint status) && echo "$status" &&
case "$status" in *"no leader"*) ;; *) echo "'"$host"' has a leader"; exit 1 ;; esac' &
    jobs="$jobs $!"
done
all_done

step '2. repair the network'
# from etcd operations guide: failure modes, majority failure
for host in m1 m2 m3; do
    firedrill host heal "$host" &
    jobs="$jobs $!"
done
all_done

step '3. wait until every member is healthy'
# from etcd operations guide: failure modes, majority failure
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1,$FIREDRILL_CLIENT_URL_m2,$FIREDRILL_CLIENT_URL_m3" endpoint health
