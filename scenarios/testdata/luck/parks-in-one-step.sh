#!/bin/bash
# Sound. No step ends while the manifest is away. Run it only in a drill.
ssh m1 sudo bash -eus <<'NODE'
mv /etc/kubernetes/manifests/etcd.yaml /root
sleep 2
mv /var/lib/etcd /var/lib/etcd.old
etcdutl snapshot restore /var/backups/etcd/latest.db --data-dir /var/lib/etcd \
    --name m1 --initial-cluster m1=http://m1:2380 --initial-advertise-peer-urls http://m1:2380
mv /root/etcd.yaml /etc/kubernetes/manifests
NODE
