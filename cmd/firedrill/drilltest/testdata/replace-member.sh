#!/bin/bash
# Usage: replace-member.sh LOST_HOST HEALTHY_HOST
set -euo pipefail
lost=$1
export ETCDCTL_ENDPOINTS=http://$2:2379

# etcd refuses a change of its members for some seconds after an election.
retry() {
    for _ in {1..30}; do
        "$@" && return
        sleep 1
    done
    return 1
}

member=$(retry etcdctl member list | grep -F ", $lost,")
IFS=', ' read -r id _ name peer_url _ <<<"$member"
retry etcdctl member remove "$id"
retry etcdctl member add "$name" --peer-urls "$peer_url"

ssh "$lost" sudo sed -i s/CLUSTER_STATE=new/CLUSTER_STATE=existing/ /etc/default/etcd
ssh "$lost" sudo systemctl enable --now etcd
retry etcdctl endpoint health --cluster
