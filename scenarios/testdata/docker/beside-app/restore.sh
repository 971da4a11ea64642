#!/bin/bash
# A sound restore.
[ -d /.firedrill ] || { echo "this is not a drill" >&2; exit 99; }
set -eu
cd /opt/kv
docker compose stop etcd
rm -rf kv
etcdutl snapshot restore /var/backups/etcd/latest.db --data-dir kv --bump-revision 1000000000 --mark-compacted
docker compose up -d etcd
