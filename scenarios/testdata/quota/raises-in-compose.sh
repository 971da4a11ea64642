#!/bin/bash
# Gives the only member of --cluster docker a quota of 4 GiB instead of the default.
set -euo pipefail

cd /opt/etcd
sed -i 's/^\( *- \)ETCD_NAME=.*/&\n\1ETCD_QUOTA_BACKEND_BYTES=4294967296/' docker-compose.yml
docker-compose up --detach
until docker exec etcd etcdctl alarm list; do sleep 1; done
docker exec etcd etcdctl alarm disarm
