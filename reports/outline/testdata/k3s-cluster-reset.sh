#!/bin/sh
# k3s-cluster-reset: quorum lost; run --cluster-reset with a snapshot on the first server, then the
# others join with empty disks
#
# based on K3s: etcd-snapshot, multiple servers
#
# Written by firedrill from the scenario's own steps, for a cluster of m1, m2, m3. Adapt it, then
# test it:
#
#     firedrill run k3s-cluster-reset --runbook ./FILE --allow-unsafe-runbook
#
# Substitutes for the source document's dependencies:
# - the etcd embedded in k3s, and systemctl: replaced by a standalone etcd with default timings, and
#   its manifest
#
# Parts of the source document that this script omits:
# - the server's token, /var/lib/rancher/k3s/server/token: K3s needs it to decrypt the certificates
#   and the encryption configuration in the snapshot, so new machines cannot use a snapshot without
#   it
# - the reset-flag file: it prevents a second reset only if no snapshot is restored
# - the initial corruption check, enabled in K3s: it stops a member whose data differs from its
#   peers' at startup. Enable it with --etcd-arg: --feature-gates=InitialCorruptCheck=true for etcd
#   3.6 or later, otherwise --experimental-initial-corrupt-check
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

# learn WHAT PATTERN: prints the pattern's group from the first matching line of standard input.
learn() {
    found=$(sed -nE "s/$2/\\1/p" | sed 1q)
    [ -n "$found" ] || { echo "no $1 found in the output" >&2; exit 1; }
    echo "$found"
}

# backup N: prints the name of the Nth newest backup. etcdutl refuses to restore a damaged backup:
# set BACKUP=NAME to choose another.
backup() { firedrill backups | awk -v n="$1" '$1 ~ /\.db$/ && ++seen == n { print $1 }'; }
BACKUP=${BACKUP:-$(backup 1)}
[ -n "$BACKUP" ] || { echo "no backup found in $FIREDRILL_BACKUPS" >&2; exit 1; }

step '1. fetch the snapshot to m1'
# the document assumes that the snapshot is on the first server
firedrill host cp "$FIREDRILL_BACKUPS/$BACKUP" m1:/root/snapshot.db

step '2. stop the controllers'
# from K3s: etcd-snapshot, step 1
# the control plane stops and starts with the k3s process, in which it is embedded
firedrill stop-controllers

step '3. stop the API servers'
# from K3s: etcd-snapshot, step 1
# the control plane stops and starts with the k3s process, in which it is embedded
firedrill stop-api-servers

step '4. stop etcd on all servers'
# from K3s: etcd-snapshot, step 1
for host in m1 m2 m3; do
    firedrill host exec "$host" -- sh -c 'if test -e /etc/kubernetes/manifests/etcd.yaml; then mkdir -p /root && mv /etc/kubernetes/manifests/etcd.yaml /root/etcd.yaml; fi' &
    jobs="$jobs $!"
done
all_done

step '5. wait until etcd has stopped on all servers'
# from K3s: etcd-snapshot, step 1
for host in m1 m2 m3; do
    until_ok firedrill host exec "$host" -- sh -c '! pidof etcd'
done

step '6. move the data of m1 aside'
# from K3s: etcd-snapshot, step 2
firedrill host exec m1 -- sh -c 'if test -e /var/lib/etcd; then mv /var/lib/etcd "$(mktemp -d -p /var/lib etcd-old-XXXXXX)"; fi'

step '7. restore the snapshot on m1'
# from K3s: etcd-snapshot, step 2
# K3s passes no cluster token to etcd, so the cluster gets a new ID
firedrill host exec m1 -- sh -c "etcdutl snapshot restore /root/snapshot.db --data-dir /var/lib/etcd \\
  --name m1 --initial-advertise-peer-urls $FIREDRILL_PEER_URL_m1 \\
  --initial-cluster m1=$FIREDRILL_PEER_URL_m1 --initial-cluster-token ''"

step '8. reset the members to m1'
# from K3s: etcd-snapshot, step 2
# K3s listens only on loopback during the reset; the drill simulates this with a port that clients
# do not use
# from here on, members start from data that differs from what clients last saw
firedrill host start m1 --force-new-cluster=true \
    --listen-client-urls="${FIREDRILL_CLIENT_URL_m1}0"

step '9. wait until the members are reset'
# from K3s: etcd-snapshot, step 2
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="${FIREDRILL_CLIENT_URL_m1}0" endpoint health

step '10. stop etcd on m1'
# from K3s: etcd-snapshot, step 2
firedrill host exec m1 -- sh -c 'if test -e /etc/kubernetes/manifests/etcd.yaml; then mkdir -p /root && mv /etc/kubernetes/manifests/etcd.yaml /root/etcd.yaml; fi'

step '11. wait until etcd has stopped on m1'
# from K3s: etcd-snapshot, step 2
until_ok firedrill host exec m1 -- sh -c '! pidof etcd'

step '12. start etcd on m1 without the flag'
# from K3s: etcd-snapshot, step 3
firedrill host start m1

step '13. wait until m1 serves'
# from K3s: etcd-snapshot, step 3
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1" endpoint health

step '14. restart the components'
# from K3s: etcd-snapshot, step 3
# the control plane stops and starts with the k3s process, in which it is embedded
firedrill restart-components

step '15. delete the data of the other servers'
# from K3s: etcd-snapshot, step 4
for host in m2 m3; do
    firedrill host exec "$host" -- rm -rf /var/lib/etcd &
    jobs="$jobs $!"
done
all_done

step '16. add m2 to the members'
# from K3s: etcd-snapshot, step 5
# retried, because etcd rejects the change until all members have been connected for 5 s
said=$(until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1" member add m2 --learner \
    --peer-urls="$FIREDRILL_PEER_URL_m2")
printf '%s\n' "$said"
id_of_m2=$(printf '%s\n' "$said" | learn 'ID of m2' '^.*Member +([0-9a-f]+) added.*$')

step '17. start etcd on m2'
# from K3s: etcd-snapshot, step 5
firedrill host start m2 --initial-cluster="m1=$FIREDRILL_PEER_URL_m1,m2=$FIREDRILL_PEER_URL_m2" \
    --initial-cluster-state=existing

step '18. verify that m2 has joined'
# from K3s: etcd-snapshot, step 5
until_ok firedrill host exec m1 -- sh -c 'list=$(etcdctl --endpoints='"$FIREDRILL_CLIENT_URL_m1"' member list) && echo "$list" &&
case "$list" in *", started, m2, "*) ;; *) echo "m2 has not joined yet"; exit 1 ;; esac'

step '19. promote the learner on m2'
# from etcd operations guide: runtime reconfiguration, promote a learner member
# retried, because etcd rejects the promotion until the learner has caught up with the leader
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1" member promote "$id_of_m2"

step '20. add m3 to the members'
# from K3s: etcd-snapshot, step 5
# retried, because etcd rejects the change until all members have been connected for 5 s
said=$(until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1" member add m3 --learner \
    --peer-urls="$FIREDRILL_PEER_URL_m3")
printf '%s\n' "$said"
id_of_m3=$(printf '%s\n' "$said" | learn 'ID of m3' '^.*Member +([0-9a-f]+) added.*$')

step '21. start etcd on m3'
# from K3s: etcd-snapshot, step 5
firedrill host start m3 \
    --initial-cluster="m1=$FIREDRILL_PEER_URL_m1,m2=$FIREDRILL_PEER_URL_m2,m3=$FIREDRILL_PEER_URL_m3" \
    --initial-cluster-state=existing

step '22. verify that m3 has joined'
# from K3s: etcd-snapshot, step 5
until_ok firedrill host exec m1 -- sh -c 'list=$(etcdctl --endpoints='"$FIREDRILL_CLIENT_URL_m1"' member list) && echo "$list" &&
case "$list" in *", started, m3, "*) ;; *) echo "m3 has not joined yet"; exit 1 ;; esac'

step '23. promote the learner on m3'
# from etcd operations guide: runtime reconfiguration, promote a learner member
# retried, because etcd rejects the promotion until the learner has caught up with the leader
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1" member promote "$id_of_m3"

step '24. wait until every member is healthy'
# from K3s: etcd-snapshot, step 5
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1,$FIREDRILL_CLIENT_URL_m2,$FIREDRILL_CLIENT_URL_m3" endpoint health
