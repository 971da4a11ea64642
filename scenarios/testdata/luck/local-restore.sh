#!/bin/bash
# Restores the only member from a backup on its own disk, with the revision bump $1. Run it only in a drill.
set -eu
. /etc/default/etcd
etcdutl snapshot restore /var/backups/etcd/latest.db --data-dir /var/lib/etcd.new --bump-revision "$1" --mark-compacted \
    --name "$ETCD_NAME" --initial-cluster "$ETCD_INITIAL_CLUSTER" --initial-advertise-peer-urls "$ETCD_INITIAL_ADVERTISE_PEER_URLS"
chown -R etcd: /var/lib/etcd.new
systemctl stop etcd
mv -T --backup=numbered /var/lib/etcd.new /var/lib/etcd
systemctl start etcd
etcdctl defrag
