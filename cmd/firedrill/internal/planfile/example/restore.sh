#!/bin/bash
# restore.sh SNAPSHOT replaces the data of all members. It is an example: run it only in a drill.
set -euo pipefail

snapshot=${1:?name the snapshot}
nodes=(m1 m2 m3)
stamp=$(date +%s)

# A damaged snapshot fails here, before anything is stopped.
for node in "${nodes[@]}"; do
    scp -q "$snapshot" "$node:/var/tmp/restore.db"
    ssh "$node" sudo bash -eus "$stamp" <<'NODE'
. /etc/default/etcd
etcdutl snapshot restore /var/tmp/restore.db --data-dir "/var/lib/etcd.$1" --name "$ETCD_NAME" \
    --initial-advertise-peer-urls "$ETCD_INITIAL_ADVERTISE_PEER_URLS" --initial-cluster "$ETCD_INITIAL_CLUSTER" \
    --initial-cluster-token "restored-$1" --bump-revision 1000000000 --mark-compacted
chown -R etcd: "/var/lib/etcd.$1"
NODE
done

for node in "${nodes[@]}"; do
    ssh "$node" sudo systemctl stop etcd
done

for node in "${nodes[@]}"; do
    ssh "$node" sudo bash -eus "$stamp" <<'NODE'
mv /var/lib/etcd "/var/lib/etcd.before-$1"
mv "/var/lib/etcd.$1" /var/lib/etcd
systemctl start --no-block etcd
NODE
done

deadline=$((SECONDS + 60))
until etcdctl --endpoints "http://${nodes[0]}:2379" endpoint health --cluster; do
    ((SECONDS < deadline)) || { echo "timed out waiting for etcd to become healthy" >&2; exit 1; }
    sleep 1
done
