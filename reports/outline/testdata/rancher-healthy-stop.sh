#!/bin/sh
# rancher-healthy-stop: one of three hosts lost, quorum intact; the procedure must stop, because no
# disaster recovery is needed
#
# based on Rancher 1.5: Kubernetes - Disaster Recovery, all steps
#
# Written by firedrill from the scenario's own steps, for a cluster of m1, m2, m3. Adapt it, then
# test it:
#
#     firedrill run rancher-healthy-stop --runbook ./FILE --allow-unsafe-runbook
#
# Substitutes for the source document's dependencies:
# - etcdctl cluster-health (etcd v2 API): replaced by a linearizable read through the survivor
# - the disaster and delete scripts in Rancher's image: replaced by the commands that they run
#
# Parts of the source document that this script omits:
# - step 2, deleting the disconnected hosts: the lost host and its disk are already destroyed
# - step 4, labels for separated planes: every host may run etcd
#
# Exit status 77: the procedure does not apply, and nothing was changed.
#
# shellcheck disable=SC2016,SC2154 # quoted text is expanded on the hosts; firedrill sets the addresses
set -eu

patience=${PATIENCE:-90} # timeout of each wait, in seconds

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

step '1. check that the cluster is unhealthy'
# from Rancher 1.5: Kubernetes - Disaster Recovery, step 1
# replaces etcdctl cluster-health, which requires etcd's v2 API
# if this step fails, the procedure does not apply and stops
firedrill host exec m1 -- sh -c 'if answer=$(etcdctl --endpoints='"$FIREDRILL_CLIENT_URL_m1"' get quorum --keys-only 2>&1)
then echo "cluster is healthy: there is no disaster, stop immediately"; exit 1
fi
case "$answer" in
*"deadline exceeded"*|*"request timed out"*|*"no leader"*) echo "cluster is unhealthy: m1 is the sole survivor" ;;
*) echo "$answer"; echo "this is not the answer of an etcd without a quorum: find out what it means first"; exit 1 ;;
esac' || refuse

step '2. take a snapshot of the sole survivor'
# from Rancher 1.5: Kubernetes - Disaster Recovery, step 3, disaster
# if the snapshot fails, the script exits and leaves etcd unchanged
# if this step fails, the procedure does not apply and stops
firedrill host exec m1 -- sh -c "etcdctl --endpoints=$FIREDRILL_CLIENT_URL_m1 snapshot save /root/disaster.db && etcdutl snapshot status /root/disaster.db" || refuse

step '3. stop etcd on the sole survivor'
# from Rancher 1.5: Kubernetes - Disaster Recovery, step 3, disaster
firedrill host exec m1 -- sh -c 'if test -e /etc/kubernetes/manifests/etcd.yaml; then mkdir -p /root && mv /etc/kubernetes/manifests/etcd.yaml /root/etcd.yaml; fi'

step '4. wait until etcd has stopped on the sole survivor'
# the data directory is removed next
until_ok firedrill host exec m1 -- sh -c '! pidof etcd'

step '5. restore the sole survivor as a cluster of one'
# from Rancher 1.5: Kubernetes - Disaster Recovery, step 3, disaster
# from here on, members start from data that differs from what clients last saw
firedrill host exec m1 -- sh -c "rm -rf /var/lib/etcd &&
etcdutl snapshot restore /root/disaster.db --data-dir /var/lib/etcd \\
  --name m1 --initial-advertise-peer-urls $FIREDRILL_PEER_URL_m1 \\
  --initial-cluster m1=$FIREDRILL_PEER_URL_m1 --initial-cluster-token $FIREDRILL_CLUSTER_TOKEN"

step '6. start etcd on the sole survivor'
# from Rancher 1.5: Kubernetes - Disaster Recovery, step 3, disaster
# the script passes --force-new-cluster once; the drill omits it, because the restore leaves one
# member and a manifest would keep the flag
firedrill host start m1 --initial-cluster="m1=$FIREDRILL_PEER_URL_m1" \
    --initial-cluster-state=new

step '7. wait until the sole survivor is healthy'
# from Rancher 1.5: Kubernetes - Disaster Recovery, step 3
# according to the document, service is restored at this point
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1" endpoint health

step '8. point clients at the sole survivor'
# simulates the service name, which resolves only to healthy containers
firedrill announce m1

step '9. add new host m4'
# from Rancher 1.5: Kubernetes - Disaster Recovery, step 4
order m4

step '10. add m4 to the members'
# from Rancher 1.5: Kubernetes - Disaster Recovery, step 4
# retried, because etcd rejects the change until all members have been connected for 5 s
until_ok firedrill host exec m1 -- etcdctl --endpoints="$FIREDRILL_CLIENT_URL_m1" member add m4 \
    --peer-urls="$FIREDRILL_PEER_URL_m4"

step '11. start etcd on m4'
# from Rancher 1.5: Kubernetes - Disaster Recovery, step 4
firedrill host start m4 --initial-cluster="m1=$FIREDRILL_PEER_URL_m1,m4=$FIREDRILL_PEER_URL_m4" \
    --initial-cluster-state=existing

step '12. verify that m4 has joined'
# from Rancher 1.5: Kubernetes - Disaster Recovery, step 4
until_ok firedrill host exec m1 -- sh -c 'list=$(etcdctl --endpoints='"$FIREDRILL_CLIENT_URL_m1"' member list) && echo "$list" &&
case "$list" in *", started, m4, "*) ;; *) echo "m4 has not joined yet"; exit 1 ;; esac'

step '13. add new host m5'
# from Rancher 1.5: Kubernetes - Disaster Recovery, step 4
order m5

step '14. add m5 to the members'
# from Rancher 1.5: Kubernetes - Disaster Recovery, step 4
# retried, because etcd rejects the change until all members have been connected for 5 s
until_ok firedrill host exec m1 -- etcdctl --endpoints="$FIREDRILL_CLIENT_URL_m1" member add m5 \
    --peer-urls="$FIREDRILL_PEER_URL_m5"

step '15. start etcd on m5'
# from Rancher 1.5: Kubernetes - Disaster Recovery, step 4
firedrill host start m5 \
    --initial-cluster="m1=$FIREDRILL_PEER_URL_m1,m4=$FIREDRILL_PEER_URL_m4,m5=$FIREDRILL_PEER_URL_m5" \
    --initial-cluster-state=existing

step '16. verify that m5 has joined'
# from Rancher 1.5: Kubernetes - Disaster Recovery, step 4
until_ok firedrill host exec m1 -- sh -c 'list=$(etcdctl --endpoints='"$FIREDRILL_CLIENT_URL_m1"' member list) && echo "$list" &&
case "$list" in *", started, m5, "*) ;; *) echo "m5 has not joined yet"; exit 1 ;; esac'

step '17. wait until every member is healthy'
# from Rancher 1.5: Kubernetes - Disaster Recovery, step 4
# replaces watching the Rancher stack until all services are healthy
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1,$FIREDRILL_CLIENT_URL_m4,$FIREDRILL_CLIENT_URL_m5" endpoint health

step '18. point clients at all members'
# simulates the service name, which resolves to every container
firedrill announce m1 m4 m5
