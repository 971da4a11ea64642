#!/bin/bash
# Removes the damaged data, and lets the old member fetch everything from the leader.
set -euo pipefail

systemctl stop etcd
rm -r /var/lib/etcd/member
sed -i s/CLUSTER_STATE=new/CLUSTER_STATE=existing/ /etc/default/etcd
systemctl start --no-block etcd
