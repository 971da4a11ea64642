#!/bin/sh
# etcd-member-replace: one of three hosts powered off; remove its member, add a learner on a new
# host, promote it; then the old host returns
#
# based on etcd operations guide: runtime reconfiguration, replace a failed machine
#
# Written by firedrill from the scenario's own steps, for a cluster of m1, m2, m3. Adapt it, then
# test it:
#
#     firedrill run etcd-member-replace --runbook ./FILE --allow-unsafe-runbook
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

# order HOST…: creates new hosts, except for spares that already exist, and records their URLs.
order() {
    wanted=
    for new; do
        case " $FIREDRILL_SPARES " in
        *" $new "*) ;;
        *) wanted="$wanted $new" ;;
        esac
    done
    # shellcheck disable=SC2086 # names, one word each
    [ -z "$wanted" ] || firedrill host new $wanted
    for new; do
        peer=$(firedrill host status "$new" | awk '/^peer url/ { print $NF }')
        [ -n "$peer" ] || { echo "the peer URL of $new is unknown" >&2; exit 1; }
        eval "FIREDRILL_PEER_URL_$(echo "$new" | tr - _)=\$peer"
        eval "FIREDRILL_CLIENT_URL_$(echo "$new" | tr - _)=\${peer%:2380}:2379"
    done
}

# learn WHAT PATTERN: prints the pattern's group from the first matching line of standard input.
learn() {
    found=$(sed -nE "s/$2/\\1/p" | sed 1q)
    [ -n "$found" ] || { echo "no $1 found in the output" >&2; exit 1; }
    echo "$found"
}

step '1. check that the other members are healthy'
# from etcd operations guide: runtime reconfiguration, replace a failed machine
# without a quorum, members cannot be removed or added, and a restore is required
# if this step fails, the procedure does not apply and stops
firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1,$FIREDRILL_CLIENT_URL_m2" endpoint health || refuse

step '2. find the member on m3'
# from etcd operations guide: runtime reconfiguration, remove a member
said=$(firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1,$FIREDRILL_CLIENT_URL_m2" member list)
printf '%s\n' "$said"
id_of_the_lost_m3=$(printf '%s\n' "$said" | learn 'ID of the lost m3' '^([0-9a-f]+), [0-9A-Z_a-z]+, m3, .*$')

step '3. remove the lost member'
# from etcd operations guide: runtime reconfiguration, remove a member
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1,$FIREDRILL_CLIENT_URL_m2" member remove "$id_of_the_lost_m3"

step '4. order a new host'
# from etcd operations guide: runtime reconfiguration, replace a failed machine
# m3 and its disk are abandoned; a new host with a different name replaces it
order m4

step '5. add the new member'
# from etcd operations guide: runtime reconfiguration, add a new member
# retried, because etcd rejects the change until all members have been connected for 5 s
said=$(until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1,$FIREDRILL_CLIENT_URL_m2" member add m4 --learner \
    --peer-urls="$FIREDRILL_PEER_URL_m4")
printf '%s\n' "$said"
id_of_the_new_m4=$(printf '%s\n' "$said" | learn 'ID of the new m4' '^.*Member +([0-9a-f]+) added.*$')

step '6. start etcd on m4'
# from etcd operations guide: runtime reconfiguration, add a new member
firedrill host start m4 \
    --initial-cluster="m1=$FIREDRILL_PEER_URL_m1,m2=$FIREDRILL_PEER_URL_m2,m4=$FIREDRILL_PEER_URL_m4" \
    --initial-cluster-state=existing

step '7. promote the learner on m4'
# from etcd operations guide: runtime reconfiguration, promote a learner member
# retried, because etcd rejects the promotion until the learner has caught up with the leader
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1,$FIREDRILL_CLIENT_URL_m2" member promote "$id_of_the_new_m4"

step '8. wait until every member is healthy'
# from etcd operations guide: runtime reconfiguration, replace a failed machine
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1,$FIREDRILL_CLIENT_URL_m2,$FIREDRILL_CLIENT_URL_m4" endpoint health

step '9. point clients at all members'
# the new member has a different address, and m3 must not receive requests if it returns
firedrill announce m1 m2 m4
