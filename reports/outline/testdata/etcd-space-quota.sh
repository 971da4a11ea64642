#!/bin/sh
# etcd-space-quota: the database exceeds its quota; compact, defragment, disarm the alarm
#
# after etcd operations guide: maintenance, space quota
#
# Written by firedrill from the scenario's own steps, for a cluster of m1, m2, m3. Make it yours,
# and try it:
#
#     firedrill run etcd-space-quota --runbook ./FILE
#
# What stands in for what the document relies on:
# - the put that tests the cluster at the end: etcdctl endpoint health, and the clients' own writes
#
# Exit status 77: it does not apply, and nothing was touched.
#
# shellcheck disable=SC2016,SC2154 # what is quoted is for a host's shell; firedrill sets the addresses
set -eu

patience=${PATIENCE:-60} # seconds that any one thing is waited for

step() { echo "== $*"; }

# refuse: the command before said why.
refuse() { exit 77; }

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

# url PEER|CLIENT HOST: where other members, or clients, reach the etcd on a host.
url() { eval "echo \"\$FIREDRILL_$1_URL_$(echo "$2" | tr - _)\""; }

# learn WHAT PATTERN: what the pattern's group is in the first line of standard input that fits.
learn() {
    found=$(sed -nE "s/$2/\\1/p" | sed 1q)
    [ -n "$found" ] || { echo "there is no $1 in what was printed" >&2; exit 1; }
    echo "$found"
}

step '1. confirm that the alarm is raised'
# from etcd operations guide: maintenance, space quota
# if this fails the procedure does not apply, and goes no further
firedrill host exec m1 -- sh -c 'alarms=$(etcdctl --endpoints='"$FIREDRILL_CLIENT_URL_m1"' alarm list) && echo "$alarms" &&
case "$alarms" in *NOSPACE*) ;; *) echo "no member is out of space"; exit 1 ;; esac' || refuse

step '2. get the current revision'
# from etcd operations guide: maintenance, space quota
said=$(firedrill host exec m1 -- etcdctl --endpoints="$FIREDRILL_CLIENT_URL_m1" endpoint status \
    --write-out=json)
printf '%s\n' "$said"
revision=$(printf '%s\n' "$said" | learn 'revision' '^.*"revision":([0-9]+).*$')

step '3. compact all old revisions'
# from etcd operations guide: maintenance, space quota
# --physical waits until they are removed, because a defragmentation would copy them otherwise
firedrill host exec m1 -- etcdctl --endpoints="$FIREDRILL_CLIENT_URL_m1" \
    --command-timeout=60s compact --physical "$revision"

step '4. defragment each member'
# from etcd operations guide: maintenance, space quota
for host in m1 m2 m3; do
    firedrill host exec "$host" -- etcdctl --endpoints="$(url CLIENT "$host")" \
        --command-timeout=60s defrag
done

step '5. disarm the alarm'
# from etcd operations guide: maintenance, space quota
firedrill host exec m1 -- etcdctl --endpoints="$FIREDRILL_CLIENT_URL_m1" alarm disarm

step '6. wait until every member is healthy'
# from etcd operations guide: maintenance, space quota
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1,$FIREDRILL_CLIENT_URL_m2,$FIREDRILL_CLIENT_URL_m3" endpoint health
