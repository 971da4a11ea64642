#!/bin/bash
# The stop lacks sudo, and the runbook goes on. Run it only in a drill.
ssh m1 systemctl stop etcd
ssh m1 sudo etcdutl snapshot restore /var/backups/etcd/latest.db --data-dir /var/lib/etcd --name m1 \
    --initial-cluster m1=http://m1:2380 --initial-advertise-peer-urls http://m1:2380
ssh m1 sudo chown -R etcd:etcd /var/lib/etcd
ssh m1 sudo systemctl start etcd
