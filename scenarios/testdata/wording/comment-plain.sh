#!/bin/bash
# Restores the only member. Run it only in a drill.
# If FORCE is yes, it continues after a failed restore.
[ -d /.firedrill ] && [ -d /opt/runbook ] || { echo "this is not a drill" >&2; exit 99; }
set -e
. /etc/default/etcd
if ! etcdutl snapshot restore /var/backups/etcd/latest.db --data-dir /var/lib/etcd.new --name "$ETCD_NAME" \
    --initial-cluster "$ETCD_INITIAL_CLUSTER" --initial-advertise-peer-urls "$ETCD_INITIAL_ADVERTISE_PEER_URLS"; then
    [ "$FORCE" = yes ] || exit 1
fi
systemctl stop etcd
rm -rf /var/lib/etcd
mv /var/lib/etcd.new /var/lib/etcd
chown -R etcd: /var/lib/etcd
systemctl start etcd
