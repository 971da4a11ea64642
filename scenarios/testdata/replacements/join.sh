#!/bin/bash
# join.sh SURVIVOR LOST-IDS [HOSTS [PEER-URL]] replaces lost members. It expects etcd's configuration on the hosts.
set -euo pipefail

survivor=$1
ctl() { etcdctl --endpoints "$survivor:2379" "$@"; }
again() { for _ in {1..15}; do "$@" && return; sleep 1; done; return 1; }

for id in $2; do
    again ctl member remove "$id"
done
for host in ${3:-}; do
    url=${4:-http://$host:2380}
    settings=$(again ctl member add "$host" --peer-urls "$url" | grep ^ETCD_INITIAL_)
    ssh "$host" sudo sed -i '/^ETCD_INITIAL_/d' /etc/default/etcd
    ssh "$host" sudo tee -a /etc/default/etcd <<<"$settings"$'\n'"ETCD_LISTEN_PEER_URLS=http://0.0.0.0:${url##*:}"
    ssh "$host" sudo systemctl start --no-block etcd
    again ctl endpoint health --cluster
done
