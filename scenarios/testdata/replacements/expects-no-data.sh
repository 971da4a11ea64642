#!/bin/bash
# Restores into the data directory of the new machine, on which it expects that etcd has never run.
set -euo pipefail

systemctl stop etcd
etcdutl snapshot restore /var/backups/etcd/latest.db --data-dir /var/lib/etcd --name m1 --initial-cluster m1=http://m1:2380 \
    --initial-advertise-peer-urls http://m1:2380 --bump-revision 1000000000 --mark-compacted
chown -R etcd: /var/lib/etcd
systemctl start etcd
