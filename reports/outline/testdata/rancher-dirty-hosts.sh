#!/bin/sh
# rancher-dirty-hosts: two of three hosts down; run Rancher's disaster script on the survivor, then
# clean and re-add the old hosts one at a time
#
# based on Rancher 1.5: Kubernetes - Disaster Recovery, all steps
#
# Written by firedrill from the scenario's own steps, for a cluster of m1, m2, m3. Adapt it, then
# test it:
#
#     firedrill run rancher-dirty-hosts --runbook ./FILE --allow-unsafe-runbook
#
# Substitutes for the source document's dependencies:
# - etcdctl cluster-health (etcd v2 API): replaced by a linearizable read through the survivor
# - the disaster and delete scripts in Rancher's image: replaced by the commands that they run
#
# Parts of the source document that this script omits:
# - step 2, deleting the disconnected hosts: the hosts are powered on again, and their old etcd data
#   is deleted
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

step '9. bring old host m2 back'
# from Rancher 1.5: Kubernetes - Disaster Recovery, step 4
# no new host is available, so the old host returns with its stale data volume
firedrill host on m2

step '10. see that m2 is stuck'
# from Rancher 1.5: Kubernetes - Disaster Recovery, step 4
# etcd runs but serves no requests for 2 s; the document waits three minutes
until_ok firedrill host exec m2 -- sh -c "pidof etcd && for second in 1 2; do
  if etcdctl --endpoints=$FIREDRILL_CLIENT_URL_m2 --command-timeout=1s get quorum --keys-only; then echo \"it is not stuck: it serves\"; exit 1; fi
done"

step '11. stop etcd on m2'
# from Rancher 1.5: Kubernetes - Disaster Recovery, step 4, delete
firedrill host exec m2 -- sh -c 'if test -e /etc/kubernetes/manifests/etcd.yaml; then mkdir -p /root && mv /etc/kubernetes/manifests/etcd.yaml /root/etcd.yaml; fi'

step '12. wait until etcd has stopped on m2'
# the data directory is removed next; the delete script removes it before stopping etcd, with the
# same result
until_ok firedrill host exec m2 -- sh -c '! pidof etcd'

step '13. remove the old data of m2'
# from Rancher 1.5: Kubernetes - Disaster Recovery, step 4, delete
# remove the data only on this host, never on the sole survivor
firedrill host exec m2 -- rm -rf /var/lib/etcd

step '14. add m2 to the members'
# from Rancher 1.5: Kubernetes - Disaster Recovery, step 4
# retried, because etcd rejects the change until all members have been connected for 5 s
until_ok firedrill host exec m1 -- etcdctl --endpoints="$FIREDRILL_CLIENT_URL_m1" member add m2 \
    --peer-urls="$FIREDRILL_PEER_URL_m2"

step '15. start etcd on m2'
# from Rancher 1.5: Kubernetes - Disaster Recovery, step 4
firedrill host start m2 --initial-cluster="m1=$FIREDRILL_PEER_URL_m1,m2=$FIREDRILL_PEER_URL_m2" \
    --initial-cluster-state=existing

step '16. verify that m2 has joined'
# from Rancher 1.5: Kubernetes - Disaster Recovery, step 4
until_ok firedrill host exec m1 -- sh -c 'list=$(etcdctl --endpoints='"$FIREDRILL_CLIENT_URL_m1"' member list) && echo "$list" &&
case "$list" in *", started, m2, "*) ;; *) echo "m2 has not joined yet"; exit 1 ;; esac'

step '17. bring old host m3 back'
# from Rancher 1.5: Kubernetes - Disaster Recovery, step 4
# no new host is available, so the old host returns with its stale data volume
firedrill host on m3

step '18. see that m3 is stuck'
# from Rancher 1.5: Kubernetes - Disaster Recovery, step 4
# etcd runs but serves no requests for 2 s; the document waits three minutes
until_ok firedrill host exec m3 -- sh -c "pidof etcd && for second in 1 2; do
  if etcdctl --endpoints=$FIREDRILL_CLIENT_URL_m3 --command-timeout=1s get quorum --keys-only; then echo \"it is not stuck: it serves\"; exit 1; fi
done"

step '19. stop etcd on m3'
# from Rancher 1.5: Kubernetes - Disaster Recovery, step 4, delete
firedrill host exec m3 -- sh -c 'if test -e /etc/kubernetes/manifests/etcd.yaml; then mkdir -p /root && mv /etc/kubernetes/manifests/etcd.yaml /root/etcd.yaml; fi'

step '20. wait until etcd has stopped on m3'
# the data directory is removed next; the delete script removes it before stopping etcd, with the
# same result
until_ok firedrill host exec m3 -- sh -c '! pidof etcd'

step '21. remove the old data of m3'
# from Rancher 1.5: Kubernetes - Disaster Recovery, step 4, delete
# remove the data only on this host, never on the sole survivor
firedrill host exec m3 -- rm -rf /var/lib/etcd

step '22. add m3 to the members'
# from Rancher 1.5: Kubernetes - Disaster Recovery, step 4
# retried, because etcd rejects the change until all members have been connected for 5 s
until_ok firedrill host exec m1 -- etcdctl --endpoints="$FIREDRILL_CLIENT_URL_m1" member add m3 \
    --peer-urls="$FIREDRILL_PEER_URL_m3"

step '23. start etcd on m3'
# from Rancher 1.5: Kubernetes - Disaster Recovery, step 4
firedrill host start m3 \
    --initial-cluster="m1=$FIREDRILL_PEER_URL_m1,m2=$FIREDRILL_PEER_URL_m2,m3=$FIREDRILL_PEER_URL_m3" \
    --initial-cluster-state=existing

step '24. verify that m3 has joined'
# from Rancher 1.5: Kubernetes - Disaster Recovery, step 4
until_ok firedrill host exec m1 -- sh -c 'list=$(etcdctl --endpoints='"$FIREDRILL_CLIENT_URL_m1"' member list) && echo "$list" &&
case "$list" in *", started, m3, "*) ;; *) echo "m3 has not joined yet"; exit 1 ;; esac'

step '25. wait until every member is healthy'
# from Rancher 1.5: Kubernetes - Disaster Recovery, step 4
# replaces watching the Rancher stack until all services are healthy
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1,$FIREDRILL_CLIENT_URL_m2,$FIREDRILL_CLIENT_URL_m3" endpoint health

step '26. point clients at all members'
# simulates the service name, which resolves to every container
firedrill announce m1 m2 m3
