#!/bin/sh
# etcd-snapshot-restore-auth: like etcd-snapshot-restore, with authentication: checks users, roles
# and old tokens
#
# based on etcd operations guide: disaster recovery, restoring a cluster
#
# Written by firedrill from the scenario's own steps, for a cluster of m1, m2, m3. Adapt it, then
# test it:
#
#     firedrill run etcd-snapshot-restore-auth --runbook ./FILE --allow-unsafe-runbook
#
# Substitutes for the source document's dependencies:
# - the Raft log of a long-running cluster: simulated by 6,400 no-op entries before the first client
#   connects
# - the CA that issues certificates for new hosts: replaced by a CA key bundle stored with the
#   backups
#
# shellcheck disable=SC2016,SC2154 # quoted text is expanded on the hosts; firedrill sets the addresses
set -eu

patience=${PATIENCE:-60} # timeout of each wait, in seconds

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

# backup N: prints the name of the Nth newest backup. etcdutl refuses to restore a damaged backup:
# set BACKUP=NAME to choose another.
backup() { firedrill backups | awk -v n="$1" '$1 ~ /\.db$/ && ++seen == n { print $1 }'; }
BACKUP=${BACKUP:-$(backup 1)}
[ -n "$BACKUP" ] || { echo "no backup found in $FIREDRILL_BACKUPS" >&2; exit 1; }

step '1. order new hosts'
# the other hosts and their disks were destroyed; the new hosts reuse their names
firedrill host new m2 m3

step '2. fetch the snapshot to every host'
# from etcd operations guide: disaster recovery, restoring a cluster
# done before anything is stopped or moved, in case no backup is intact
for host in m1 m2 m3; do
    firedrill host cp "$FIREDRILL_BACKUPS/$BACKUP" "$host:/root/snapshot.db" &
    jobs="$jobs $!"
done
all_done

step '3. fetch the bundle of certificates to the new hosts'
# the members accept only certificates from their CA, which is stored with the backups
for host in m2 m3; do
    firedrill host cp "$FIREDRILL_BACKUPS/pki.bundle.tar.gz" "$host:/root/pki.bundle.tar.gz" &
    jobs="$jobs $!"
done
all_done

step "4. make the new hosts' certificates"
# etcd needs certificates, and etcdctl needs a client certificate for the root user
for host in m2 m3; do
    firedrill host certify "$host" /root/pki.bundle.tar.gz &
    jobs="$jobs $!"
done
all_done

step "5. read the snapshot's hash on m1"
# from etcd operations guide: disaster recovery, restoring a cluster
# all members should be restored from the same snapshot
said=$(firedrill host exec m1 -- etcdutl snapshot status /root/snapshot.db --write-out=json)
printf '%s\n' "$said"
snapshots_hash=$(printf '%s\n' "$said" | learn "snapshot's hash" '^.*"hash":([0-9]+).*$')

step "6. compare the snapshot's hash on every host"
# from etcd operations guide: disaster recovery, restoring a cluster
# members that are restored from different snapshots look healthy, but never converge
for host in m1 m2 m3; do
    firedrill host exec "$host" -- sh -c 'status=$(etcdutl snapshot status /root/snapshot.db --write-out=json) && echo "$status" &&
case "$status" in *'\''"hash":'"$snapshots_hash"','\''*) ;; *) echo "this is a different snapshot"; exit 1 ;; esac' &
    jobs="$jobs $!"
done
all_done

step '7. stop etcd on m1'
# the old member is not part of the restored cluster, but clients could still reach it
firedrill host exec m1 -- sh -c 'if test -e /etc/kubernetes/manifests/etcd.yaml; then mkdir -p /root && mv /etc/kubernetes/manifests/etcd.yaml /root/etcd.yaml; fi'

step '8. wait until etcd has stopped on m1'
# the data directory is moved next
until_ok firedrill host exec m1 -- sh -c '! pidof etcd'

step '9. move the old data of m1 aside'
# the old data is kept until the restore is verified, because it is the only copy of the writes made
# after the snapshot
firedrill host exec m1 -- sh -c 'if test -e /var/lib/etcd; then mv /var/lib/etcd "$(mktemp -d -p /var/lib etcd-old-XXXXXX)"; fi'

step '10. restore the snapshot on every host'
# from etcd operations guide: disaster recovery, restoring a cluster; restoring with revision bump
# from here on, members start from data that differs from what clients last saw
for host in m1 m2 m3; do
    firedrill host exec "$host" -- etcdutl snapshot restore /root/snapshot.db \
        --data-dir /var/lib/etcd --name "$host" \
        --initial-advertise-peer-urls "$(url PEER "$host")" \
        --initial-cluster "m1=$FIREDRILL_PEER_URL_m1,m2=$FIREDRILL_PEER_URL_m2,m3=$FIREDRILL_PEER_URL_m3" \
        --initial-cluster-token "$FIREDRILL_CLUSTER_TOKEN-restored" --bump-revision 1000000000 \
        --mark-compacted &
    jobs="$jobs $!"
done
all_done

step '11. start etcd on every host'
# from etcd operations guide: disaster recovery, restoring a cluster
for host in m1 m2 m3; do
    firedrill host start "$host" \
        --initial-cluster="m1=$FIREDRILL_PEER_URL_m1,m2=$FIREDRILL_PEER_URL_m2,m3=$FIREDRILL_PEER_URL_m3" \
        --initial-cluster-token="$FIREDRILL_CLUSTER_TOKEN-restored" --initial-cluster-state=new
done

step '12. wait until every member is healthy'
# from etcd operations guide: disaster recovery, restoring a cluster
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1,$FIREDRILL_CLIENT_URL_m2,$FIREDRILL_CLIENT_URL_m3" \
    --cacert=/etc/etcd/pki/ca.crt --cert=/etc/etcd/pki/root.crt \
    --key=/etc/etcd/pki/root.key endpoint health

step '13. point clients at the new cluster'
# the new members use the old addresses, so clients reconnect
firedrill announce m1 m2 m3
