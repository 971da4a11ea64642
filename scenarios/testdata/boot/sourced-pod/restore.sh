#!/bin/bash
# Restores into another directory, which only the mounted file names.
[ -d /.firedrill ] || { echo "this is not a drill" >&2; exit 99; }
set -eu
mv /etc/kubernetes/manifests/etcd.yaml /root
while pgrep -x etcd; do sleep 1; done
etcdutl snapshot restore /var/backups/etcd/latest.db --data-dir /var/lib/etcd/restored
echo ETCD_DATA_DIR=/var/lib/etcd/restored >>"$KV_SETTINGS"
mv /root/etcd.yaml /etc/kubernetes/manifests
