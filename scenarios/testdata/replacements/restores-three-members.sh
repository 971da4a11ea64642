#!/bin/bash
# Restores on the survivor with the usual member list, although the other two hosts stay away.
set -euo pipefail

cd /opt/etcd
docker compose stop
mv /var/lib/etcd /var/lib/etcd.old
etcdutl snapshot restore /var/backups/etcd/latest.db --data-dir /var/lib/etcd --name m1 --initial-advertise-peer-urls http://m1:2380 \
    --initial-cluster m1=http://m1:2380,m2=http://m2:2380,m3=http://m3:2380 --initial-cluster-token restored
docker compose up --detach
etcdctl --command-timeout 10s endpoint health
