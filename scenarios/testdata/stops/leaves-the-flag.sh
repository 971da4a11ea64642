#!/bin/bash
# Forces a new cluster on the survivor, and stops before it removes the flag, because a host does not respond.
set -euo pipefail

ssh m1 'echo ETCD_FORCE_NEW_CLUSTER=true | sudo tee -a /etc/default/etcd && sudo systemctl restart etcd'
ssh m3 sudo systemctl stop etcd
ssh m1 sudo sed -i /FORCE_NEW_CLUSTER/d /etc/default/etcd
