#!/bin/bash
# Loads a dump of the keys into a new cluster.
[ -d /.firedrill ] && [ -d /opt/runbook ] || { echo "this is not a drill" >&2; exit 99; }
set -euo pipefail
rev=$(etcdctl get x -w json | jq .header.revision)
until etcdctl get /firedrill-app/ --prefix --keys-only --rev "$rev" | grep -c .; do rev=$((rev - 50)); done
etcdctl get '' --prefix --rev "$rev" -w json >/var/tmp/dump.json
systemctl stop etcd
mv /var/lib/etcd/member /var/tmp/member.before
systemctl start etcd
jq -c '.kvs | _nwise(100) | {success: map({request_put: {key, value}})}' /var/tmp/dump.json |
    while read -r txn; do curl -fsS -o /dev/null -d @- http://127.0.0.1:2379/v3/kv/txn <<<"$txn"; done
