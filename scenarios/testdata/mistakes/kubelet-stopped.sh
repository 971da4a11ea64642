#!/bin/bash
# Without the kubelet, nothing stops etcd when its manifest goes. Run it only in a drill.
set -e
systemctl stop kubelet
mv /etc/kubernetes/manifests/etcd.yaml /root/
timeout 3 sh -c 'while pgrep -x etcd; do sleep 1; done'
