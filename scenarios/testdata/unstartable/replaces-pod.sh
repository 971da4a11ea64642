#!/bin/bash
# Replaces the member of the static Pod on m3.
set -euo pipefail
export ETCDCTL_ENDPOINTS=http://m1:2379

again() { for _ in {1..30}; do "$@" && return; sleep 1; done; return 1; }

mv /etc/kubernetes/manifests/etcd.yaml /root/
again etcdctl member remove "$(etcdctl member list | awk -F ', ' '$3 == "m3" { print $1 }')"
again sh -c '! pgrep -x etcd'
mv /var/lib/etcd/member /var/lib/etcd-damaged
again etcdctl member add m3 --peer-urls http://m3:2380
sed -i -e /--initial-cluster-state/d -e 's/^\( *- \)--initial-cluster=.*/&\n\1--initial-cluster-state=existing/' /root/etcd.yaml
mv /root/etcd.yaml /etc/kubernetes/manifests/
again etcdctl endpoint health --cluster
