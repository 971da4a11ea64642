#!/bin/bash
# A new machine starts without data, and with another token than the survivor. Run it only in a drill.
set -e
echo ETCD_INITIAL_CLUSTER_TOKEN=second | ssh m2 sudo tee -a /etc/default/etcd
ssh m2 sudo systemctl start --no-block etcd
