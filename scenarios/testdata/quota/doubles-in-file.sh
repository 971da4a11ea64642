#!/bin/bash
# Doubles the quota in the configuration file of each member of the sample config-file, and restarts one member at a time.
set -euo pipefail

for node in alder birch cedar; do
    quota=$(ssh "root@$node" cat /etc/etcd/main.yaml | sed -n 's/^quota-backend-bytes: //p')
    ssh "root@$node" "sed -i 's/^quota-backend-bytes: .*/quota-backend-bytes: $((2 * quota))/' /etc/etcd/main.yaml"
    ssh "root@$node" systemctl restart etcd@main
done
export ETCDCTL_ENDPOINTS=http://alder.kv.example:2379
until etcdctl alarm disarm && etcdctl endpoint health --cluster; do sleep 1; done
