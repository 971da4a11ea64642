# `make test-image` runs this in the image.
set -eu
ls /usr/share/doc/firedrill/firedrill-third-party.txt /usr/share/common-licenses/GPL-2 /usr/src/busybox/*.orig.tar.*

mkdir /work
cd /work

firedrill runbook new etcd-snapshot-restore restore.sh
firedrill run etcd-snapshot-restore --runbook ./restore.sh --allow-unsafe-runbook --rate 20 --writers 2 --keep-data </dev/null

printf '%s\n' '#!/usr/bin/env sh' 'etcdctl member list | grep -c started' >verify.sh
chmod +x verify.sh
firedrill rehearse firedrill-runs/latest/backups --verify ./verify.sh </dev/null
