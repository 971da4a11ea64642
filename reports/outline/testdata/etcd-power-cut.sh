#!/bin/sh
# etcd-power-cut: all hosts lose power, and one member's write-ahead log is corrupt; power the hosts
# on, and replace that member
#
# based on etcd operations guide: failure modes, majority failure
#
# Written by firedrill from the scenario's own steps, for a cluster of m1, m2, m3. Adapt it, then
# test it:
#
#     firedrill run etcd-power-cut --runbook ./FILE --allow-unsafe-runbook
#
# Substitutes for the source document's dependencies:
# - a disk that corrupts synced data in a power failure: simulated by flipping a bit on a follower
#   just before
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

# learn WHAT PATTERN: prints the pattern's group from the first matching line of standard input.
learn() {
    found=$(sed -nE "s/$2/\\1/p" | sed 1q)
    [ -n "$found" ] || { echo "no $1 found in the output" >&2; exit 1; }
    echo "$found"
}

step '1. power every host on'
# from etcd operations guide: failure modes, majority failure
for host in m1 m2 m3; do
    firedrill host on "$host" &
    jobs="$jobs $!"
done
all_done

step '2. wait until m1, m2 serve'
# from etcd operations guide: failure modes, majority failure
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1,$FIREDRILL_CLIENT_URL_m2" endpoint health

step '3. stop etcd on m3'
# from etcd operations guide: data corruption, replace member
firedrill host exec m3 -- sh -c 'if test -e /etc/kubernetes/manifests/etcd.yaml; then mkdir -p /root && mv /etc/kubernetes/manifests/etcd.yaml /root/etcd.yaml; fi'

step '4. wait until etcd has stopped on m3'
# from etcd operations guide: data corruption, replace member
until_ok firedrill host exec m3 -- sh -c '! pidof etcd'

step '5. move the data of m3 aside'
# from etcd operations guide: data corruption, replace member
firedrill host exec m3 -- sh -c 'if test -e /var/lib/etcd; then mv /var/lib/etcd "$(mktemp -d -p /var/lib etcd-old-XXXXXX)"; fi'

step '6. find the member on m3'
# from etcd operations guide: data corruption, replace member
said=$(firedrill host exec m1 -- etcdctl --endpoints="$FIREDRILL_CLIENT_URL_m1" member list)
printf '%s\n' "$said"
id_of_the_old_m3=$(printf '%s\n' "$said" | learn 'ID of the old m3' '^([0-9a-f]+), [0-9A-Z_a-z]+, m3, .*$')

step '7. remove the member of m3'
# from etcd operations guide: data corruption, replace member
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1" member remove "$id_of_the_old_m3"

step '8. add m3 to the members'
# from etcd operations guide: data corruption, replace member
# retried, because etcd rejects the change until all members have been connected for 5 s
until_ok firedrill host exec m1 -- etcdctl --endpoints="$FIREDRILL_CLIENT_URL_m1" member add m3 \
    --peer-urls="$FIREDRILL_PEER_URL_m3"

step '9. start etcd on m3'
# from etcd operations guide: data corruption, replace member
firedrill host start m3 \
    --initial-cluster="m1=$FIREDRILL_PEER_URL_m1,m2=$FIREDRILL_PEER_URL_m2,m3=$FIREDRILL_PEER_URL_m3" \
    --initial-cluster-state=existing

step '10. verify that m3 has joined'
# from etcd operations guide: data corruption, replace member
until_ok firedrill host exec m1 -- sh -c 'list=$(etcdctl --endpoints='"$FIREDRILL_CLIENT_URL_m1"' member list) && echo "$list" &&
case "$list" in *", started, m3, "*) ;; *) echo "m3 has not joined yet"; exit 1 ;; esac'

step '11. wait until every member is healthy'
# from etcd operations guide: data corruption, replace member
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1,$FIREDRILL_CLIENT_URL_m2,$FIREDRILL_CLIENT_URL_m3" endpoint health
