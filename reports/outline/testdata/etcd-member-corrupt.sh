#!/bin/sh
# etcd-member-corrupt: a bit flips in one member's database; find the member by comparing hashes,
# and replace it
#
# based on etcd operations guide: data corruption, replace member
#
# Written by firedrill from the scenario's own steps, for a cluster of m1, m2, m3. Adapt it, then
# test it:
#
#     firedrill run etcd-member-corrupt --runbook ./FILE --allow-unsafe-runbook
#
# Parts of the source document that this script omits:
# - disarming the CORRUPT alarm: etcd raises it only if a periodic check is enabled
# - the initial corruption check, enabled in K3s and OpenShift: it stops a member whose data differs
#   from its peers' at startup. Enable it with --etcd-arg: --feature-gates=InitialCorruptCheck=true
#   for etcd 3.6 or later, otherwise --experimental-initial-corrupt-check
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

step '1. get the current revision'
# from etcd operations guide: data corruption, latest revision hash check
said=$(firedrill host exec m1 -- etcdctl --endpoints="$FIREDRILL_CLIENT_URL_m1" endpoint status \
    --write-out=json)
printf '%s\n' "$said"
revision=$(printf '%s\n' "$said" | learn 'revision' '^.*"revision":([0-9]+).*$')

step '2. find the member whose hash differs'
# from etcd operations guide: data corruption, latest revision hash check
# the leader's periodic corruption check compares the same hashes, but is disabled by default
# if this step fails, the procedure does not apply and stops
firedrill host exec m1 -- sh -c 'digest() { "$@" get quorum >&2 && line=$("$@" --command-timeout=60s endpoint hashkv --rev='"$revision"') && echo "$line" >&2 && set -- $line && echo "${2%,}"; }
good=$(digest etcdctl --endpoints='"$FIREDRILL_CLIENT_URL_m1"') && suspect=$(digest etcdctl --endpoints='"$FIREDRILL_CLIENT_URL_m3"') || exit 1
other=$(digest etcdctl --endpoints='"$FIREDRILL_CLIENT_URL_m2"') || exit 1
[ "$other" = "$good" ] || { echo "m2 differs from m1: restore the whole cluster"; exit 1; }
[ "$suspect" != "$good" ] || { echo "all members have the same data"; exit 1; }' || refuse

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
