#!/bin/sh
# dcos-4-pod-replace: one of three hosts lost; its member is removed and relaunched on another host
#
# based on DC/OS: Troubleshooting etcd, Scenario 4, a single etcd task crashes permanently
#
# Written by firedrill from the scenario's own steps, for a cluster of m1, m2, m3. Adapt it, then
# test it:
#
#     firedrill run dcos-4-pod-replace --runbook ./FILE --allow-unsafe-runbook
#
# Substitutes for the source document's dependencies:
# - dcos beta-kubernetes pod replace, which cleans up and relaunches a task: replaced by the steps
#   in etcd's guide, which remove the member first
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
# from DC/OS: Troubleshooting etcd, Scenario 4, a single etcd task crashes permanently
# host m3 and its disk were destroyed; the new host reuses its name
firedrill host new m3

step '5. add the new member'
# from etcd operations guide: runtime reconfiguration, add a new member
# retried, because etcd rejects the change until all members have been connected for 5 s
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1,$FIREDRILL_CLIENT_URL_m2" member add m3 \
    --peer-urls="$FIREDRILL_PEER_URL_m3"

step '6. start etcd on m3'
# from etcd operations guide: runtime reconfiguration, add a new member
firedrill host start m3 \
    --initial-cluster="m1=$FIREDRILL_PEER_URL_m1,m2=$FIREDRILL_PEER_URL_m2,m3=$FIREDRILL_PEER_URL_m3" \
    --initial-cluster-state=existing

step '7. wait until every member is healthy'
# from etcd operations guide: runtime reconfiguration, replace a failed machine
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1,$FIREDRILL_CLIENT_URL_m2,$FIREDRILL_CLIENT_URL_m3" endpoint health

step '8. point clients at all members'
# the new member uses the old address, so clients reconnect
firedrill announce m1 m2 m3
