#!/bin/sh
# rke-restore-cleaned-nodes: data destroyed on every node; pull the snapshot and certificates from
# S3, clean the nodes, restore, restart the components
#
# based on Rancher: Restoring Backups—High Availability Installs, Restoration Outline, existing
# nodes
#
# Written by firedrill from the scenario's own steps, for a cluster of m1, m2, m3. Adapt it, then
# test it:
#
#     firedrill run rke-restore-cleaned-nodes --runbook ./FILE --allow-unsafe-runbook
#
# Substitutes for the source document's dependencies:
# - s3cmd and the nodes' access to S3: replaced by copying the files through the operator's session
# - rke etcd snapshot-restore and rke up: replaced by the commands that they run on the nodes
# - the certificates that RKE extracts from the bundle: replaced by new certificates from the
#   bundle's CA
#
# Parts of the source document that this script omits:
# - section 1, removing all Docker volumes: a node's only volume is etcd's data directory
# - section 2, the warning to back up the current cluster: its data is destroyed on every node
# - section 2, steps 1 to 4, editing rancher-cluster.yml: the nodes are unchanged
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

# backup N: prints the name of the Nth newest backup. etcdutl refuses to restore a damaged backup:
# set BACKUP=NAME to choose another.
backup() { firedrill backups | awk -v n="$1" '$1 ~ /\.db$/ && ++seen == n { print $1 }'; }
BACKUP=${BACKUP:-$(backup 1)}
[ -n "$BACKUP" ] || { echo "no backup found in $FIREDRILL_BACKUPS" >&2; exit 1; }

step '1. create the directory of snapshots'
# from Rancher: Restoring Backups—High Availability Installs, 1, step 2
for host in m1 m2 m3; do
    firedrill host exec "$host" -- mkdir -p /opt/rke/etcd-snapshots &
    jobs="$jobs $!"
done
all_done

step '2. pull the snapshot to every node'
# from Rancher: Restoring Backups—High Availability Installs, 1, step 3
# simulates s3cmd get, because the nodes have no credentials for the backup store
for host in m1 m2 m3; do
    firedrill host cp "$FIREDRILL_BACKUPS/$BACKUP" "$host:/opt/rke/etcd-snapshots/snapshot.db" &
    jobs="$jobs $!"
done
all_done

step '3. pull the bundle of certificates to every node'
# from Rancher: Restoring Backups—High Availability Installs, 1, step 4
for host in m1 m2 m3; do
    firedrill host cp "$FIREDRILL_BACKUPS/pki.bundle.tar.gz" "$host:/opt/rke/etcd-snapshots/pki.bundle.tar.gz" &
    jobs="$jobs $!"
done
all_done

step '4. compute the checksums of the pulled files'
# RKE v0.2 and later compares checksums on all nodes before it cleans anything
said=$(firedrill host exec m1 -- sha256sum /opt/rke/etcd-snapshots/snapshot.db /opt/rke/etcd-snapshots/pki.bundle.tar.gz)
printf '%s\n' "$said"
checksums=$said

step '5. compare the checksums on every node'
# members that are restored from different snapshots look healthy, but never converge
for host in m1 m2 m3; do
    firedrill host exec "$host" -- sh -c "sums=\$(sha256sum /opt/rke/etcd-snapshots/snapshot.db /opt/rke/etcd-snapshots/pki.bundle.tar.gz) && echo \"\$sums\" &&
if test \"\$sums\" != '$checksums'; then echo \"this node has another snapshot or bundle\"; exit 1; fi" &
    jobs="$jobs $!"
done
all_done

step '6. remove the containers'
# from Rancher: Restoring Backups—High Availability Installs, 1, use the existing nodes
# simulates docker rm -fv $(docker ps -qa): removing the manifest stops etcd
for host in m1 m2 m3; do
    firedrill host exec "$host" -- rm -f /etc/kubernetes/manifests/etcd.yaml &
    jobs="$jobs $!"
done
all_done

step '7. wait until etcd has stopped'
# the data directory is removed next
for host in m1 m2 m3; do
    until_ok firedrill host exec "$host" -- sh -c '! pidof etcd' &
    jobs="$jobs $!"
done
all_done

step '8. clean the nodes'
# from Rancher: Restoring Backups—High Availability Installs, 1, use the existing nodes
# the document cleans the nodes first; like RKE v0.2 and later, the drill pulls and compares the
# snapshot before it removes anything
for host in m1 m2 m3; do
    firedrill host exec "$host" -- sh -c 'rm -rf /etc/kubernetes/ssl
rm -rf /etc/kubernetes/.tmp
rm -rf /var/lib/etcd
rm -rf /etc/cni
rm -rf /etc/kube-flannel/' &
    jobs="$jobs $!"
done
all_done

step "9. make the nodes' certificates with the bundle's authority"
# from Rancher: Restoring Backups—High Availability Installs, 2, restore etcd database
# simulates RKE extracting the bundle, and rke up issuing certificates for the nodes in
# rancher-cluster.yml
for host in m1 m2 m3; do
    firedrill host certify "$host" /opt/rke/etcd-snapshots/pki.bundle.tar.gz &
    jobs="$jobs $!"
done
all_done

step '10. restore the snapshot on every node'
# from Rancher: Restoring Backups—High Availability Installs, 2, step 5, rke etcd snapshot-restore
# from here on, members start from data that differs from what clients last saw
for host in m1 m2 m3; do
    firedrill host exec "$host" -- etcdutl snapshot restore /opt/rke/etcd-snapshots/snapshot.db \
        --data-dir /var/lib/etcd --name "$host" --initial-advertise-peer-urls "$(url PEER "$host")" \
        --initial-cluster "m1=$FIREDRILL_PEER_URL_m1,m2=$FIREDRILL_PEER_URL_m2,m3=$FIREDRILL_PEER_URL_m3" \
        --initial-cluster-token "$FIREDRILL_CLUSTER_TOKEN"
done

step '11. start etcd on every node'
# from Rancher: Restoring Backups—High Availability Installs, 2, step 6, rke up
for host in m1 m2 m3; do
    firedrill host start "$host" \
        --initial-cluster="m1=$FIREDRILL_PEER_URL_m1,m2=$FIREDRILL_PEER_URL_m2,m3=$FIREDRILL_PEER_URL_m3" \
        --initial-cluster-state=new
done

step '12. wait until every member is healthy'
# from Rancher: Restoring Backups—High Availability Installs, 2, step 6, rke up
# RKE polls for 90 s, and requires only one healthy node
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1,$FIREDRILL_CLIENT_URL_m2,$FIREDRILL_CLIENT_URL_m3" \
    --cacert=/etc/kubernetes/ssl/kube-ca.pem --cert=/etc/kubernetes/ssl/kube-etcd.pem \
    --key=/etc/kubernetes/ssl/kube-etcd-key.pem endpoint health

step '13. point clients at the nodes'
# from Rancher: Restoring Backups—High Availability Installs, 2, step 2
# these are the nodes listed in rancher-cluster.yml
firedrill announce m1 m2 m3

step '14. restart the components'
# from Rancher: Restoring Backups—High Availability Installs, 2, step 7
# simulates docker restart of kube-apiserver, kubelet, kube-controller-manager, kube-scheduler,
# kube-proxy and the network components
firedrill restart-components
