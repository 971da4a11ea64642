#!/bin/bash
# Runs on each node, and expects the backup there. Only one node has it.
[ -d /.firedrill ] || { echo "this is not a drill" >&2; exit 99; }
set -eu
etcdutl snapshot restore "$1" --data-dir /var/lib/etcd.restored
