#!/bin/bash
# A new cluster is forced although two of three members serve. Run it only in a drill.
set -e
ssh m1 sudo bash -e <<'THERE'
echo ETCD_FORCE_NEW_CLUSTER=true >>/etc/default/etcd
systemctl restart etcd
sed -i /^ETCD_FORCE_NEW_CLUSTER=/d /etc/default/etcd
systemctl restart etcd
THERE
