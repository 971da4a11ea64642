#!/bin/sh
# openshift-quorum-restore: two of three machines lost; run quorum-restore.sh on the survivor, then
# new machines join
#
# based on OpenShift: Restoring etcd quorum for high availability clusters, high availability
# clusters
#
# Written by firedrill from the scenario's own steps, for a cluster of m1, m2, m3. Adapt it, then
# test it:
#
#     firedrill run openshift-quorum-restore --runbook ./FILE --allow-unsafe-runbook
#
# Substitutes for the source document's dependencies:
# - the etcd Operator and the Machine API: replaced by etcdctl, manifests, and new hosts with the
#   old names
#
# Parts of the source document that this script omits:
# - the restore pod's --force-new-cluster-bump-amount: upstream etcd lacks this flag, so revision
#   numbers may be reused in this drill
# - the initial corruption check, enabled in OpenShift: it stops a member whose data differs from
#   its peers' at startup. Enable it with --etcd-arg: --feature-gates=InitialCorruptCheck=true for
#   etcd 3.6 or later, otherwise --experimental-initial-corrupt-check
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

# learn WHAT PATTERN: prints the pattern's group from the first matching line of standard input.
learn() {
    found=$(sed -nE "s/$2/\\1/p" | sed 1q)
    [ -n "$found" ] || { echo "no $1 found in the output" >&2; exit 1; }
    echo "$found"
}

step '1. verify that etcd runs on m1'
# from OpenShift: Restoring etcd quorum for high availability clusters, step 3
# if this step fails, the procedure does not apply and stops
firedrill host exec m1 -- sh -c 'pidof etcd || { echo "etcd does not run on the recovery host"; exit 1; }' || refuse

step '2. stop etcd on m1'
# from OpenShift: Restoring etcd quorum for high availability clusters, step 4
firedrill host exec m1 -- sh -c 'if test -e /etc/kubernetes/manifests/etcd.yaml; then mkdir -p /root && mv /etc/kubernetes/manifests/etcd.yaml /root/etcd.yaml; fi'

step '3. wait until etcd has stopped on m1'
# from OpenShift: Restoring etcd quorum for high availability clusters, step 4
until_ok firedrill host exec m1 -- sh -c '! pidof etcd'

step '4. start the restore pod on m1'
# from OpenShift: Restoring etcd quorum for high availability clusters, step 4
# from here on, members start from data that differs from what clients last saw
firedrill host start m1 --force-new-cluster=true

step '5. wait until m1 serves'
# from OpenShift: Restoring etcd quorum for high availability clusters, step 4
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1" endpoint health

step '6. create the offline machines again'
# from OpenShift: Restoring etcd quorum for high availability clusters, step 6
firedrill host new m2 m3

step '7. add m2 to the members'
# from OpenShift: Restoring etcd quorum for high availability clusters, step 6
# retried, because etcd rejects the change until all members have been connected for 5 s
said=$(until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1" member add m2 --learner \
    --peer-urls="$FIREDRILL_PEER_URL_m2")
printf '%s\n' "$said"
id_of_m2=$(printf '%s\n' "$said" | learn 'ID of m2' '^.*Member +([0-9a-f]+) added.*$')

step '8. start etcd on m2'
# from OpenShift: Restoring etcd quorum for high availability clusters, step 6
firedrill host start m2 --initial-cluster="m1=$FIREDRILL_PEER_URL_m1,m2=$FIREDRILL_PEER_URL_m2" \
    --initial-cluster-state=existing

step '9. verify that m2 has joined'
# from OpenShift: Restoring etcd quorum for high availability clusters, step 6
until_ok firedrill host exec m1 -- sh -c 'list=$(etcdctl --endpoints='"$FIREDRILL_CLIENT_URL_m1"' member list) && echo "$list" &&
case "$list" in *", started, m2, "*) ;; *) echo "m2 has not joined yet"; exit 1 ;; esac'

step '10. promote the learner on m2'
# from etcd operations guide: runtime reconfiguration, promote a learner member
# retried, because etcd rejects the promotion until the learner has caught up with the leader
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1" member promote "$id_of_m2"

step '11. add m3 to the members'
# from OpenShift: Restoring etcd quorum for high availability clusters, step 6
# retried, because etcd rejects the change until all members have been connected for 5 s
said=$(until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1" member add m3 --learner \
    --peer-urls="$FIREDRILL_PEER_URL_m3")
printf '%s\n' "$said"
id_of_m3=$(printf '%s\n' "$said" | learn 'ID of m3' '^.*Member +([0-9a-f]+) added.*$')

step '12. start etcd on m3'
# from OpenShift: Restoring etcd quorum for high availability clusters, step 6
firedrill host start m3 \
    --initial-cluster="m1=$FIREDRILL_PEER_URL_m1,m2=$FIREDRILL_PEER_URL_m2,m3=$FIREDRILL_PEER_URL_m3" \
    --initial-cluster-state=existing

step '13. verify that m3 has joined'
# from OpenShift: Restoring etcd quorum for high availability clusters, step 6
until_ok firedrill host exec m1 -- sh -c 'list=$(etcdctl --endpoints='"$FIREDRILL_CLIENT_URL_m1"' member list) && echo "$list" &&
case "$list" in *", started, m3, "*) ;; *) echo "m3 has not joined yet"; exit 1 ;; esac'

step '14. promote the learner on m3'
# from etcd operations guide: runtime reconfiguration, promote a learner member
# retried, because etcd rejects the promotion until the learner has caught up with the leader
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1" member promote "$id_of_m3"

step '15. stop etcd on m1 again'
# from OpenShift: Restoring etcd quorum for high availability clusters, step 6
firedrill host exec m1 -- sh -c 'if test -e /etc/kubernetes/manifests/etcd.yaml; then mkdir -p /root && mv /etc/kubernetes/manifests/etcd.yaml /root/etcd.yaml; fi'

step '16. wait until etcd has stopped on m1 again'
# from OpenShift: Restoring etcd quorum for high availability clusters, step 6
until_ok firedrill host exec m1 -- sh -c '! pidof etcd'

step '17. roll out the usual pod on m1'
# from OpenShift: Restoring etcd quorum for high availability clusters, step 6
# the etcd Operator's new revision replaces the restore pod, which would remove the other members at
# its next start
firedrill host start m1

step '18. wait until every member is healthy'
# from OpenShift: Restoring etcd quorum for high availability clusters, step 8
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1,$FIREDRILL_CLIENT_URL_m2,$FIREDRILL_CLIENT_URL_m3" endpoint health
