#!/bin/bash
# etcd is killed and not stopped, so systemd starts it on the empty directory. Run it only in a drill.
set -e
find /var/lib/etcd -mindepth 1 -delete
pkill -KILL -x etcd
for _ in 1 2 3 4 5; do etcdctl endpoint health && break; done
etcdutl snapshot restore /var/backups/etcd/latest.db --data-dir /var/lib/etcd --name m1 \
    --initial-cluster m1=http://m1:2380 --initial-advertise-peer-urls http://m1:2380
