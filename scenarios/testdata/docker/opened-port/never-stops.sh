#!/bin/bash
# Unpacks a data directory while Docker keeps restarting etcd. The loop stands for a slow download.
[ -d /.firedrill ] || { echo "this is not a drill" >&2; exit 99; }
set -eu
tar -cf /tmp/copy.tar -C /srv/kv db
rm -rf /srv/kv/db
until etcdctl endpoint health; do sleep 1; done
tar -xf /tmp/copy.tar -C /srv/kv --skip-old-files
