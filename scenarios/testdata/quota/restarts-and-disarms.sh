#!/bin/bash
# Restarts the static Pod and disarms the alarm, but frees no space.
set -euo pipefail

mv /etc/kubernetes/manifests/etcd.yaml /root/
while pgrep -x etcd; do sleep 1; done
mv /root/etcd.yaml /etc/kubernetes/manifests/
until etcdctl alarm list; do sleep 1; done
etcdctl alarm disarm
