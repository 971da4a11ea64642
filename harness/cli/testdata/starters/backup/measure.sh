#!/bin/bash
# Run as root on a host of a kept drill with the starter job. Compares the job with a bare "snapshot save" of 1 GiB.
set -euo pipefail
[[ -d /.firedrill ]] || { echo "run this only on a host of a drill" >&2; exit 1; }

systemctl stop etcd
cd "$(mktemp -d /var/tmp/measure.XXXXXX)"
mkdir store
etcd --data-dir data --unsafe-no-fsync --log-level fatal &
trap 'kill $(jobs -p); rm -rf "$PWD"' EXIT
etcdctl --dial-timeout 60s --command-timeout 60s put ready yes >/dev/null
printf '{"key":"YQ==","value":"%s"}' "$(head -c 1M /dev/urandom | base64 -w 0)" >put.json
curl -fsS --data-binary @put.json 'http://localhost:2379/v3/kv/put?[1-1024]' >/dev/null
sync -f .
echo "destination=$PWD/store require_mount=no public_keys=$(age-keygen 2>/dev/null | age-keygen -y)
    data_dir=$PWD/data client_url=http://localhost:2379 ca_file= cert_file=" >/etc/etcd-backup.conf

TIMEFORMAT='%R s, with %U + %S s of CPU'
time etcdctl snapshot save bare.db 2>/dev/null
rm bare.db
while sleep 0.5; do du -sm /var/cache/etcd-backup.tmp 2>/dev/null || true; done >sizes &
time bash /opt/etcd-backup/backup.sh
echo "MiB on the node at most: $(sort -n sizes | tail -n 1); in the archive: $(du -sm store)"
