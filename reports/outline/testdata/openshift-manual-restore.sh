#!/bin/sh
# openshift-manual-restore: a key prefix was deleted; restore the last backup from before the
# deletion on every member
#
# based on OpenShift: Restoring a cluster manually from an etcd backup, steps 2 to 11
#
# Written by firedrill from the scenario's own steps, for a cluster of m1, m2, m3. Adapt it, then
# test it:
#
#     firedrill run openshift-manual-restore --runbook ./FILE --allow-unsafe-runbook
#
# Substitutes for the source document's dependencies:
# - the incident report: replaced by the deleted prefix and the time of deletion in
#   /var/tmp/incident.txt
#
# Parts of the source document that this script omits:
# - --skip-hash-check in step 6: the drill's backups include a hash, so the hash is verified
# - the comparison of member IDs in step 7: every host gets the same flags
# - SELinux in step 8, and the kubelets and OVN in step 11: the hosts have none of them
#
# shellcheck disable=SC2016,SC2154 # quoted text is expanded on the hosts; firedrill sets the addresses
set -eu

patience=${PATIENCE:-90} # timeout of each wait, in seconds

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

# url PEER|CLIENT HOST: prints the peer or client URL of a host's etcd.
url() { eval "echo \"\$FIREDRILL_$1_URL_$(echo "$2" | tr - _)\""; }

# learn WHAT PATTERN: prints the pattern's group from the first matching line of standard input.
learn() {
    found=$(sed -nE "s/$2/\\1/p" | sed 1q)
    [ -n "$found" ] || { echo "no $1 found in the output" >&2; exit 1; }
    echo "$found"
}

# backup_before TIME N: prints the name of the Nth newest backup that finished before TIME.
backup_before() { firedrill backups | awk -v time="$1" -v n="$2" '$1 ~ /\.db$/ && $7 < time && ++seen == n { print $1 }'; }

step '1. read when the keys were deleted'
# the document does not say which backup to use, and the newest backup lacks the deleted keys
said=$(firedrill host exec m1 -- cat /var/tmp/incident.txt)
printf '%s\n' "$said"
time_of_the_deletion=$(printf '%s\n' "$said" | learn 'time of the deletion' '^time: ([0-9TZ:-]+).*$')

step '2. copy the backup to every host'
# from OpenShift: Restoring a cluster manually from an etcd backup, step 2
for host in m1 m2 m3; do
    firedrill host cp "$FIREDRILL_BACKUPS/$(backup_before "$time_of_the_deletion" 1)" "$host:/root/snapshot.db" &
    jobs="$jobs $!"
done
all_done

step '3. stop the API servers'
# from OpenShift: Restoring a cluster manually from an etcd backup, step 3
firedrill stop-api-servers

step '4. stop the controllers'
# from OpenShift: Restoring a cluster manually from an etcd backup, step 3
firedrill stop-controllers

step '5. stop etcd on m1'
# from OpenShift: Restoring a cluster manually from an etcd backup, step 3
firedrill host exec m1 -- sh -c 'if test -e /etc/kubernetes/manifests/etcd.yaml; then mkdir -p /root && mv /etc/kubernetes/manifests/etcd.yaml /root/etcd.yaml; fi'

step '6. wait until etcd has stopped on m1'
# from OpenShift: Restoring a cluster manually from an etcd backup, step 3
until_ok firedrill host exec m1 -- sh -c '! pidof etcd'

step '7. stop etcd on m2'
# from OpenShift: Restoring a cluster manually from an etcd backup, step 3
firedrill host exec m2 -- sh -c 'if test -e /etc/kubernetes/manifests/etcd.yaml; then mkdir -p /root && mv /etc/kubernetes/manifests/etcd.yaml /root/etcd.yaml; fi'

step '8. wait until etcd has stopped on m2'
# from OpenShift: Restoring a cluster manually from an etcd backup, step 3
until_ok firedrill host exec m2 -- sh -c '! pidof etcd'

step '9. stop etcd on m3'
# from OpenShift: Restoring a cluster manually from an etcd backup, step 3
firedrill host exec m3 -- sh -c 'if test -e /etc/kubernetes/manifests/etcd.yaml; then mkdir -p /root && mv /etc/kubernetes/manifests/etcd.yaml /root/etcd.yaml; fi'

step '10. wait until etcd has stopped on m3'
# from OpenShift: Restoring a cluster manually from an etcd backup, step 3
until_ok firedrill host exec m3 -- sh -c '! pidof etcd'

step '11. move the old data aside'
# from OpenShift: Restoring a cluster manually from an etcd backup, step 4
for host in m1 m2 m3; do
    firedrill host exec "$host" -- sh -c 'if test -e /var/lib/etcd; then mv /var/lib/etcd "$(mktemp -d -p /var/lib etcd-old-XXXXXX)"; fi' &
    jobs="$jobs $!"
done
all_done

step '12. restore the snapshot on every host'
# from OpenShift: Restoring a cluster manually from an etcd backup, steps 5 to 8
# from here on, members start from data that differs from what clients last saw
for host in m1 m2 m3; do
    firedrill host exec "$host" -- etcdutl snapshot restore /root/snapshot.db \
        --data-dir /var/lib/etcd --name "$host" \
        --initial-advertise-peer-urls "$(url PEER "$host")" \
        --initial-cluster "m1=$FIREDRILL_PEER_URL_m1,m2=$FIREDRILL_PEER_URL_m2,m3=$FIREDRILL_PEER_URL_m3" \
        --initial-cluster-token "$FIREDRILL_CLUSTER_TOKEN-restored" &
    jobs="$jobs $!"
done
all_done

step '13. start etcd on every host'
# from OpenShift: Restoring a cluster manually from an etcd backup, step 9
for host in m1 m2 m3; do
    firedrill host start "$host" \
        --initial-cluster="m1=$FIREDRILL_PEER_URL_m1,m2=$FIREDRILL_PEER_URL_m2,m3=$FIREDRILL_PEER_URL_m3" \
        --initial-cluster-token="$FIREDRILL_CLUSTER_TOKEN-restored" --initial-cluster-state=new
done

step '14. wait until every member is healthy'
# from OpenShift: Restoring a cluster manually from an etcd backup, step 10
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1,$FIREDRILL_CLIENT_URL_m2,$FIREDRILL_CLIENT_URL_m3" endpoint health

step '15. start the API servers'
# from OpenShift: Restoring a cluster manually from an etcd backup, step 11
firedrill start-api-servers

step '16. start the controllers'
# from OpenShift: Restoring a cluster manually from an etcd backup, step 11
firedrill start-controllers --after 0s
