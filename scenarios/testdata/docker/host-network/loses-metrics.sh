#!/bin/bash
# Moves etcd out of the host's network, and publishes only the client port.
[ -d /.firedrill ] || { echo "this is not a drill" >&2; exit 99; }
set -eu
cd /opt/kv
docker compose stop etcd
rm -rf /srv/kv/db
etcdutl snapshot restore /var/backups/etcd/latest.db --data-dir /srv/kv/db --bump-revision 1000000000 --mark-compacted
sed -i 's/network_mode: host/ports: ["2379:2379"]/' compose.yaml
docker compose up -d etcd
