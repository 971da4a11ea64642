#!/bin/bash
# replace-member.sh LOST HEALTHY lets the node LOST join again without its data. It is an example: run it only in a drill.
set -euo pipefail

lost=${1:?name the lost node}
export ETCDCTL_ENDPOINTS=http://${2:?name a healthy node}:2379

# etcd refuses a change of members for some seconds after an election.
retry() {
    for _ in {1..30}; do
        "$@" && return
        sleep 1
    done
    echo "timed out waiting for: $*" >&2
    return 1
}

id=$(retry etcdctl member list | grep ", $lost, " | cut -d, -f1)
ssh "$lost" sudo systemctl stop etcd
retry etcdctl member remove "$id"
retry etcdctl member add "$lost" --peer-urls "http://$lost:2380"

ssh "$lost" sudo bash -eu <<'NODE'
mv /var/lib/etcd "/var/lib/etcd.before-$(date +%s)"
install -d -o etcd -g etcd -m 700 /var/lib/etcd
sed -i 's/^ETCD_INITIAL_CLUSTER_STATE=.*/ETCD_INITIAL_CLUSTER_STATE=existing/' /etc/default/etcd
systemctl start etcd
NODE
retry etcdctl endpoint health --cluster
