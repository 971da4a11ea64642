#!/bin/sh
# etcd-space-quota: the database exceeds its quota; compact, defragment, disarm the alarm
#
# based on etcd operations guide: maintenance, space quota
#
# Written by firedrill from the scenario's own steps, for a cluster of m1, m2, m3. Adapt it, then
# test it:
#
#     firedrill run etcd-space-quota --runbook ./FILE --allow-unsafe-runbook
#
# Substitutes for the source document's dependencies:
# - the final test write: replaced by etcdctl endpoint health and the clients' own writes
#
# Exit status 77: the procedure does not apply, and nothing was changed.
#
# shellcheck disable=SC2016,SC2154 # quoted text is expanded on the hosts; firedrill sets the addresses
set -eu

patience=${PATIENCE:-60} # timeout of each wait, in seconds

step() { echo "== $*"; }

# refuse: exits because the procedure does not apply. The previous command printed the reason.
refuse() { exit 77; }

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

# url PEER|CLIENT HOST: prints the peer or client URL of a host's etcd.
url() { eval "echo \"\$FIREDRILL_$1_URL_$(echo "$2" | tr - _)\""; }

# learn WHAT PATTERN: prints the pattern's group from the first matching line of standard input.
learn() {
    found=$(sed -nE "s/$2/\\1/p" | sed 1q)
    [ -n "$found" ] || { echo "no $1 found in the output" >&2; exit 1; }
    echo "$found"
}

step '1. confirm that the alarm is raised'
# from etcd operations guide: maintenance, space quota
# if this step fails, the procedure does not apply and stops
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
# --physical waits until the old revisions are removed; otherwise defragmentation would copy them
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
