#!/bin/sh
# etcd-slow-disk: fsync takes 300 ms on the leader; transfer leadership, and replace the slow disk
#
# based on etcd FAQ, failed to send out heartbeat on time
#
# Written by firedrill from the scenario's own steps, for a cluster of m1, m2, m3. Adapt it, then
# test it:
#
#     firedrill run etcd-slow-disk --runbook ./FILE --allow-unsafe-runbook
#
# Substitutes for the source document's dependencies:
# - installing a faster or dedicated disk: replaced by firedrill host heal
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

# learn WHAT PATTERN: prints the pattern's group from the first matching line of standard input.
learn() {
    found=$(sed -nE "s/$2/\\1/p" | sed 1q)
    [ -n "$found" ] || { echo "no $1 found in the output" >&2; exit 1; }
    echo "$found"
}

step '1. confirm that fsync is slow on m3'
# from etcd FAQ, failed to send out heartbeat on time
# if this step fails, the procedure does not apply and stops
firedrill host exec m3 -- sh -c 'counts() {
  metrics=$(wget -qO- '"$FIREDRILL_CLIENT_URL_m3"'/metrics) || exit 1
  fast=${metrics#*'\''wal_fsync_duration_seconds_bucket{le="0.016"} '\''} all=${metrics#*'\''wal_fsync_duration_seconds_count '\''}
  echo "${fast%%[!0-9]*} ${all%%[!0-9]*}"
}
set -- $(counts; sleep 2; counts)
echo "$(($3 - $1)) of $(($4 - $2)) fsyncs in 2 s took at most 16 ms"
[ $((100 * ($3 - $1))) -lt $((99 * ($4 - $2))) ]' || refuse

step '2. find the member on m1'
# from etcd FAQ, failed to send out heartbeat on time
said=$(firedrill host exec m1 -- etcdctl --endpoints="$FIREDRILL_CLIENT_URL_m1" member list)
printf '%s\n' "$said"
id_of_m1=$(printf '%s\n' "$said" | learn 'ID of m1' '^([0-9a-f]+), [0-9A-Z_a-z]+, m1, .*$')

step '3. let m1 lead'
# every write waits for the leader's disk, and replacing a disk takes time
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1,$FIREDRILL_CLIENT_URL_m2,$FIREDRILL_CLIENT_URL_m3" move-leader "$id_of_m1"

step '4. give m3 a faster disk'
# from etcd FAQ, failed to send out heartbeat on time
firedrill host heal m3

step '5. wait until every member is healthy'
# from etcd FAQ, failed to send out heartbeat on time
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1,$FIREDRILL_CLIENT_URL_m2,$FIREDRILL_CLIENT_URL_m3" endpoint health
