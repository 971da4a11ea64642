#!/bin/bash
# Exchanges the data without a stop, and restarts etcd in the same step. Run it only in a drill.
set -e
ssh m1 sudo bash -eus <<'NODE'
etcdutl snapshot restore /var/backups/etcd/latest.db --data-dir /var/lib/etcd.new \
    --name m1 --initial-cluster m1=http://m1:2380 --initial-advertise-peer-urls http://m1:2380
chown -R etcd: /var/lib/etcd.new
mv /var/lib/etcd /var/lib/etcd.old
mv /var/lib/etcd.new /var/lib/etcd
systemctl reset-failed etcd
systemctl restart etcd
NODE
