#!/bin/bash
[ -d /.firedrill ] || { echo "this is not a drill" >&2; exit 99; }
set -e
cd /srv/kv
docker compose stop
mv data data.old
etcdctl snapshot restore /var/backups/etcd/latest.db --data-dir data
docker compose up -d
sleep 5
docker exec kv etcdctl --command-timeout 20s user list
