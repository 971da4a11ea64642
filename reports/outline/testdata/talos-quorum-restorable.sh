#!/bin/sh
# talos-quorum-restorable: one of three nodes lost, quorum intact; replace the node without
# restoring a snapshot
#
# based on Talos: Disaster Recovery, Recovery
#
# Written by firedrill from the scenario's own steps, for a cluster of m1, m2, m3. Adapt it, then
# test it:
#
#     firedrill run talos-quorum-restorable --runbook ./FILE --allow-unsafe-runbook
#
# Substitutes for the source document's dependencies:
# - talosctl: replaced by the commands that it runs on a node
# - the machine type in a node's machine configuration: replaced by the file
#   /system/state/machinetype
# - the EPHEMERAL partition: replaced by etcd's data directory, which is wiped without a reboot
#
# Parts of the source document that this script omits:
# - Preparing Control Plane Nodes, updating the Kubernetes endpoint: the nodes keep their addresses
# - the secret material in the machine configuration: the drill's nodes have none, but a real
#   recovery needs it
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

step '1. list the members on m1'
# from Talos: Disaster Recovery, recovery
# simulates talosctl etcd members; every etcd version responds to this request without a quorum
said=$(firedrill host exec m1 -- sh -c 'list=$(wget -qO- '"$FIREDRILL_PEER_URL_m1"'/members) && echo "$list"')
printf '%s\n' "$said"
member_list=$said

step '2. compare the members on the other nodes'
# from Talos: Disaster Recovery, recovery
# if this step fails, the procedure does not apply and stops
firedrill host exec m2 -- sh -c "list=\$(wget -qO- $FIREDRILL_PEER_URL_m2/members) && echo \"\$list\" &&
if test \"\$list\" != '$member_list'; then echo \"this node lists other members than m1\"; exit 1; fi" || refuse

step '3. check that the quorum can be restored'
# from Talos: Disaster Recovery, recovery
# if this step fails, the procedure does not apply and stops
for host in m1 m2; do
    firedrill host exec "$host" -- etcdctl --endpoints="$(url CLIENT "$host")" get quorum \
        --keys-only || refuse
done

step '4. check that the other members are healthy'
# from etcd operations guide: runtime reconfiguration, replace a failed machine
# without a quorum, members cannot be removed or added, and a restore is required
# if this step fails, the procedure does not apply and stops
firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1,$FIREDRILL_CLIENT_URL_m2" endpoint health || refuse

step '5. find the member on m3'
# from etcd operations guide: runtime reconfiguration, remove a member
said=$(firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1,$FIREDRILL_CLIENT_URL_m2" member list)
printf '%s\n' "$said"
id_of_the_lost_m3=$(printf '%s\n' "$said" | learn 'ID of the lost m3' '^([0-9a-f]+), [0-9A-Z_a-z]+, m3, .*$')

step '6. remove the lost member'
# from etcd operations guide: runtime reconfiguration, remove a member
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1,$FIREDRILL_CLIENT_URL_m2" member remove "$id_of_the_lost_m3"

step '7. order a new host'
# from Talos: Disaster Recovery, recovery, restoring quorum
# host m3 and its disk were destroyed; the new host reuses its name
firedrill host new m3

step '8. add the new member'
# from etcd operations guide: runtime reconfiguration, add a new member
# retried, because etcd rejects the change until all members have been connected for 5 s
said=$(until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1,$FIREDRILL_CLIENT_URL_m2" member add m3 --learner \
    --peer-urls="$FIREDRILL_PEER_URL_m3")
printf '%s\n' "$said"
id_of_the_new_m3=$(printf '%s\n' "$said" | learn 'ID of the new m3' '^.*Member +([0-9a-f]+) added.*$')

step '9. start etcd on m3'
# from etcd operations guide: runtime reconfiguration, add a new member
firedrill host start m3 \
    --initial-cluster="m1=$FIREDRILL_PEER_URL_m1,m2=$FIREDRILL_PEER_URL_m2,m3=$FIREDRILL_PEER_URL_m3" \
    --initial-cluster-state=existing

step '10. promote the learner on m3'
# from etcd operations guide: runtime reconfiguration, promote a learner member
# retried, because etcd rejects the promotion until the learner has caught up with the leader
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1,$FIREDRILL_CLIENT_URL_m2" member promote "$id_of_the_new_m3"

step '11. wait until every member is healthy'
# from etcd operations guide: runtime reconfiguration, replace a failed machine
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1,$FIREDRILL_CLIENT_URL_m2,$FIREDRILL_CLIENT_URL_m3" endpoint health

step '12. point clients at all members'
# the new member uses the old address, so clients reconnect
firedrill announce m1 m2 m3
