#!/bin/bash
[ -d /.firedrill ] || { echo "this is not a drill" >&2; exit 99; }
set -e
cd /srv/kv
docker compose stop
mv data data.old
etcdctl snapshot restore /var/backups/etcd/latest.db --data-dir data
docker compose up -d --wait
docker exec kv etcdctl --user root:made-up-1 get /setup/done | grep yes
echo input | docker run --rm -i --cpus 64 --entrypoint sh example.org/kv/server:1 -c cat | grep input
