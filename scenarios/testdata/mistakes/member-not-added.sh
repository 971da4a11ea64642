#!/bin/bash
# The lost member is removed, and the new one is started without member add. Run it only in a drill.
set -e
export ETCDCTL_ENDPOINTS=http://m1:2379
until etcdctl member remove "$(etcdctl member list | awk -F ', ' '$3 == "m3" { print $1 }')"; do sleep 1; done
ssh m3 sudo sed -i 's/^ETCD_INITIAL_CLUSTER_STATE=.*/ETCD_INITIAL_CLUSTER_STATE=existing/' /etc/default/etcd
ssh m3 sudo systemctl start --no-block etcd
