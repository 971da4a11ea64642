#!/bin/bash
# The backup is restored twice, and clients write to the first cluster meanwhile. Run it only in a drill.
set -e
for token in first second; do
    systemctl stop etcd
    mv /var/lib/etcd "/var/lib/etcd.before-$token"
    etcdutl snapshot restore /var/backups/etcd/latest.db --data-dir /var/lib/etcd --name m1 --initial-cluster-token "$token" \
        --initial-cluster m1=http://m1:2380 --initial-advertise-peer-urls http://m1:2380
    chown -R etcd:etcd /var/lib/etcd
    systemctl start etcd
    etcdctl watch --prefix / | head -n 30 >/dev/null
done
