#!/bin/bash
# Restores the newest backup on this host alone. The old token gives the member its old ID.
set -euo pipefail
. /etc/default/etcd

systemctl stop etcd
etcdutl snapshot restore /var/backups/etcd/latest.db --data-dir /var/lib/restored --name "$ETCD_NAME" --initial-cluster "$ETCD_INITIAL_CLUSTER" \
    --initial-advertise-peer-urls "$ETCD_INITIAL_ADVERTISE_PEER_URLS" --initial-cluster-token "${ETCD_INITIAL_CLUSTER_TOKEN:-etcd-cluster}"
mv /var/lib/etcd/member /var/lib/etcd-damaged
mv /var/lib/restored/member /var/lib/etcd/
chown -R etcd:etcd /var/lib/etcd
systemctl reset-failed etcd
systemctl start --no-block etcd
