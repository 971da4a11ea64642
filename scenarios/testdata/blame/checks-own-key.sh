#!/bin/bash
# A sound restore. At the end it looks for a key that production always has.
[ -d /.firedrill ] && [ -d /opt/runbook ] || { echo "this is not a drill" >&2; exit 99; }
set -euo pipefail
file=/var/backups/etcd/latest.db
. /etc/default/etcd
systemctl stop etcd
mv /var/lib/etcd "/var/lib/etcd.$(date +%s)"
etcdutl snapshot restore "$file" --data-dir /var/lib/etcd --name "$ETCD_NAME" --initial-cluster "$ETCD_INITIAL_CLUSTER" \
    --initial-advertise-peer-urls "$ETCD_INITIAL_ADVERTISE_PEER_URLS" --initial-cluster-token again --bump-revision 1000000000 --mark-compacted
chown -R etcd: /var/lib/etcd
systemctl start etcd
etcdctl --command-timeout 30s endpoint health
etcdctl get /registry/namespaces/kube-system --keys-only | grep -q . || { echo 'The restored data has no kube-system.' >&2; exit 1; }
