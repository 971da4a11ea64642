#!/bin/sh
# etcd-partition-minority: the leader is partitioned from the majority, which keeps serving; repair
# the network
#
# based on etcd operations guide: failure modes, network partition
#
# Written by firedrill from the scenario's own steps, for a cluster of m1, m2, m3. Adapt it, then
# test it:
#
#     firedrill run etcd-partition-minority --runbook ./FILE --allow-unsafe-runbook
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

step '1. wait until m1, m2 serve'
# from etcd operations guide: failure modes, network partition
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1,$FIREDRILL_CLIENT_URL_m2" endpoint health

step '2. find the members that run without a leader'
# from etcd operations guide: failure modes, network partition
# running members still have their data, so none has to be replaced or restored
until_ok firedrill host exec m3 -- sh -c 'status=$(etcdctl --endpoints='"$FIREDRILL_CLIENT_URL_m3"' endpoint status) && echo "$status" &&
case "$status" in *"no leader"*) ;; *) echo "m3 has a leader"; exit 1 ;; esac'

step '3. repair the network'
# from etcd operations guide: failure modes, network partition
firedrill host heal m3

step '4. wait until every member is healthy'
# from etcd operations guide: failure modes, network partition
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1,$FIREDRILL_CLIENT_URL_m2,$FIREDRILL_CLIENT_URL_m3" endpoint health
