#!/bin/sh
# etcd-partition-majority: a partition leaves no side with a majority; repair the network without
# restoring a backup
#
# based on etcd operations guide: failure modes, majority failure
#
# Written by firedrill from the scenario's own steps, for a cluster of m1, m2, m3. Adapt it, then
# test it:
#
#     firedrill run etcd-partition-majority --runbook ./FILE --allow-unsafe-runbook
#
# Substitutes for the source document's dependencies:
# - repairing the network: replaced by firedrill host heal
#
# shellcheck disable=SC2016,SC2154 # quoted text is expanded on the hosts; firedrill sets the addresses
set -eu

patience=${PATIENCE:-60} # timeout of each wait, in seconds

step() { echo "== $*"; }

# until_ok COMMAND…: retries the command until it succeeds, and prints its last output.
until_ok() {
    end=$(($(date +%s) + patience))
    until answer=$("$@" 2>&1); do
        if [ "$(date +%s)" -ge "$end" ]; then
            echo "timed out after $patience s waiting for: $*" >&2
            echo "last output: $answer" >&2
            exit 1
        fi
        sleep 1
    done
    printf '%s\n' "$answer"
}

# all_done: waits for the commands that were started in parallel, and fails if any of them failed.
jobs=
all_done() {
    for job in $jobs; do
        wait "$job" || { echo "the command failed on a host" >&2; exit 1; }
    done
    jobs=
}

# url PEER|CLIENT HOST: prints the peer or client URL of a host's etcd.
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
