#!/bin/sh
# etcd-slow-disk: fsync takes 300 ms under the leader; let another member lead, and give it a faster
# disk
#
# after etcd FAQ, failed to send out heartbeat on time
#
# Written by firedrill from the scenario's own steps, for a cluster of m1, m2, m3. Make it yours,
# and try it:
#
#     firedrill run etcd-slow-disk --runbook ./FILE
#
# What stands in for what the document relies on:
# - a faster disk, or one that nothing else uses: firedrill host heal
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

# learn WHAT PATTERN: what the pattern's group is in the first line of standard input that fits.
learn() {
    found=$(sed -nE "s/$2/\\1/p" | sed 1q)
    [ -n "$found" ] || { echo "there is no $1 in what was printed" >&2; exit 1; }
    echo "$found"
}

step '1. confirm that fsync is slow on m3'
# from etcd FAQ, failed to send out heartbeat on time
# if this fails the procedure does not apply, and goes no further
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
# every write waits for the leader's disk, and a new disk takes time
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1,$FIREDRILL_CLIENT_URL_m2,$FIREDRILL_CLIENT_URL_m3" move-leader "$id_of_m1"

step '4. give m3 a faster disk'
# from etcd FAQ, failed to send out heartbeat on time
firedrill host heal m3

step '5. wait until every member is healthy'
# from etcd FAQ, failed to send out heartbeat on time
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1,$FIREDRILL_CLIENT_URL_m2,$FIREDRILL_CLIENT_URL_m3" endpoint health
