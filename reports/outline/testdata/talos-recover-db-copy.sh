#!/bin/sh
# talos-recover-db-copy: two of three nodes lost and no snapshot; bootstrap from a copy of the
# survivor's database file
#
# based on Talos: Disaster Recovery, Disaster Database Snapshot
#
# Written by firedrill from the scenario's own steps, for a cluster of m1, m2, m3. Adapt it, then
# test it:
#
#     firedrill run talos-recover-db-copy --runbook ./FILE --allow-unsafe-runbook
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

step '1. list the members on m1'
# from Talos: Disaster Recovery, recovery
# simulates talosctl etcd members; every etcd version responds to this request without a quorum
firedrill host exec m1 -- sh -c 'list=$(wget -qO- '"$FIREDRILL_PEER_URL_m1"'/members) && echo "$list"'

step '2. check that the quorum cannot be restored'
# from Talos: Disaster Recovery, recovery
# if this step fails, the procedure does not apply and stops
firedrill host exec m1 -- sh -c 'if answer=$(etcdctl --endpoints='"$FIREDRILL_CLIENT_URL_m1"' get quorum --keys-only 2>&1)
then echo "there is a quorum: restore the members that are missing instead"; exit 1
fi
case "$answer" in
*"deadline exceeded"*|*"request timed out"*|*"no leader"*) echo "there is no quorum" ;;
*) echo "$answer"; echo "this is not the answer of an etcd without a quorum: find out what it means first"; exit 1 ;;
esac' || refuse

step '3. copy the database of m1'
# from Talos: Disaster Recovery, disaster database snapshot
# simulates talosctl cp to the operator's machine; the copy is safe, because only etcd's data
# directory is wiped later
firedrill host exec m1 -- cp /var/lib/etcd/member/snap/db /root/db.snapshot

step '4. check that no node is of type init'
# from Talos: Disaster Recovery, init node
# if this step fails, the procedure does not apply and stops
firedrill host exec m1 -- sh -c 'type=$(cat /system/state/machinetype) && echo "m1 is of type $type" &&
if test "$type" = init; then echo "nodes of type init cannot be recovered: convert it to controlplane first"; exit 1; fi' || refuse

step '5. stop etcd on the remaining hosts'
# from Talos: Disaster Recovery, preparing control plane nodes
# simulates talosctl reset of the EPHEMERAL partition, which stops the running members
firedrill host exec m1 -- sh -c 'if test -e /etc/kubernetes/manifests/etcd.yaml; then mkdir -p /root && mv /etc/kubernetes/manifests/etcd.yaml /root/etcd.yaml; fi'

step '6. wait until etcd has stopped'
# the data directory is wiped next
until_ok firedrill host exec m1 -- sh -c '! pidof etcd'

step "7. wipe the old cluster's data"
# from Talos: Disaster Recovery, preparing control plane nodes
# simulates talosctl reset of the EPHEMERAL partition, which frees the disk
firedrill host exec m1 -- rm -rf /var/lib/etcd

step '8. order new nodes'
# from Talos: Disaster Recovery, preparing control plane nodes
firedrill host new m2 m3

step '9. apply the machine configuration'
# from Talos: Disaster Recovery, preparing control plane nodes
# simulates restoring the machine configuration from its backup
for host in m2 m3; do
    firedrill host exec "$host" -- sh -c 'mkdir -p /system/state && echo controlplane > /system/state/machinetype' &
    jobs="$jobs $!"
done
all_done

step '10. make sure that etcd is preparing on every node'
# from Talos: Disaster Recovery, recovering from the backup
# simulates talosctl service etcd
for host in m1 m2 m3; do
    firedrill host exec "$host" -- sh -c 'if pidof etcd; then echo "STATE Running"; exit 1; fi
if test -e /var/lib/etcd && test -n "$(ls -A /var/lib/etcd)"; then echo "STATE Finished, the data directory is not empty"; exit 1; fi
echo "STATE Preparing"' &
    jobs="$jobs $!"
done
all_done

step '11. read the figures of the copy'
# from Talos: Disaster Recovery, recovering from the backup
# talosctl bootstrap prints the snapshot status before it restores; a copied database has no
# recorded status to compare with
firedrill host exec m1 -- sh -c 'echo "recovering from snapshot: $(etcdutl snapshot status /root/db.snapshot)"'

step '12. bootstrap m1 from the snapshot'
# from Talos: Disaster Recovery, recovering from the backup
# a copied database has no hash to check
# from here on, members start from data that differs from what clients last saw
firedrill host exec m1 -- sh -c "etcdutl snapshot restore /root/db.snapshot --data-dir /var/lib/etcd \\
  --name m1 --initial-advertise-peer-urls $FIREDRILL_PEER_URL_m1 \\
  --initial-cluster m1=$FIREDRILL_PEER_URL_m1 --initial-cluster-token '' --skip-hash-check"

step '13. start etcd on m1'
# from Talos: Disaster Recovery, recovering from the backup
firedrill host start m1 --initial-cluster="m1=$FIREDRILL_PEER_URL_m1" \
    --initial-cluster-state=new

step '14. wait until m1 is healthy'
# from Talos: Disaster Recovery, recovering from the backup
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1" endpoint health

step '15. point clients at m1'
# the control plane endpoint becomes available on this node first
firedrill announce m1

step '16. add m2 to the members'
# from Talos: Disaster Recovery, recovering from the backup
# retried, because etcd rejects the change until all members have been connected for 5 s
said=$(until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1" member add m2 --learner \
    --peer-urls="$FIREDRILL_PEER_URL_m2")
printf '%s\n' "$said"
id_of_m2=$(printf '%s\n' "$said" | learn 'ID of m2' '^.*Member +([0-9a-f]+) added.*$')

step '17. start etcd on m2'
# from Talos: Disaster Recovery, recovering from the backup
firedrill host start m2 --initial-cluster="m1=$FIREDRILL_PEER_URL_m1,m2=$FIREDRILL_PEER_URL_m2" \
    --initial-cluster-state=existing

step '18. verify that m2 has joined'
# from Talos: Disaster Recovery, recovering from the backup
until_ok firedrill host exec m1 -- sh -c 'list=$(etcdctl --endpoints='"$FIREDRILL_CLIENT_URL_m1"' member list) && echo "$list" &&
case "$list" in *", started, m2, "*) ;; *) echo "m2 has not joined yet"; exit 1 ;; esac'

step '19. promote the learner on m2'
# from etcd operations guide: runtime reconfiguration, promote a learner member
# retried, because etcd rejects the promotion until the learner has caught up with the leader
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1" member promote "$id_of_m2"

step '20. add m3 to the members'
# from Talos: Disaster Recovery, recovering from the backup
# retried, because etcd rejects the change until all members have been connected for 5 s
said=$(until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1" member add m3 --learner \
    --peer-urls="$FIREDRILL_PEER_URL_m3")
printf '%s\n' "$said"
id_of_m3=$(printf '%s\n' "$said" | learn 'ID of m3' '^.*Member +([0-9a-f]+) added.*$')

step '21. start etcd on m3'
# from Talos: Disaster Recovery, recovering from the backup
firedrill host start m3 \
    --initial-cluster="m1=$FIREDRILL_PEER_URL_m1,m2=$FIREDRILL_PEER_URL_m2,m3=$FIREDRILL_PEER_URL_m3" \
    --initial-cluster-state=existing

step '22. verify that m3 has joined'
# from Talos: Disaster Recovery, recovering from the backup
until_ok firedrill host exec m1 -- sh -c 'list=$(etcdctl --endpoints='"$FIREDRILL_CLIENT_URL_m1"' member list) && echo "$list" &&
case "$list" in *", started, m3, "*) ;; *) echo "m3 has not joined yet"; exit 1 ;; esac'

step '23. promote the learner on m3'
# from etcd operations guide: runtime reconfiguration, promote a learner member
# retried, because etcd rejects the promotion until the learner has caught up with the leader
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1" member promote "$id_of_m3"

step '24. wait until every member is healthy'
# from Talos: Disaster Recovery, recovering from the backup
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1,$FIREDRILL_CLIENT_URL_m2,$FIREDRILL_CLIENT_URL_m3" endpoint health

step '25. point clients at all nodes'
# the API server of each node uses its local etcd member
firedrill announce m1 m2 m3
