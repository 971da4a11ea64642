#!/bin/bash
# after-package.sh ARCHIVE starts etcd with its defaults on each new machine of debian-cluster, as the package does, and then restores.
set -euo pipefail
[[ -d /.firedrill ]] || { echo "run this only on the workstation of a drill" >&2; exit 1; }

cd "$(dirname "$0")"
for host in kv1 kv2 kv3; do
    ssh "$host" sudo sh -e <<'HOST'
printf '%s\n' '[Service]' Type=notify User=etcd 'Environment=ETCD_NAME=%H ETCD_DATA_DIR=/var/lib/etcd/default' \
    EnvironmentFile=-/etc/default/etcd ExecStart=/usr/bin/etcd '' '[Install]' WantedBy=multi-user.target >/usr/lib/systemd/system/etcd.service
echo '# no settings' >/etc/default/etcd
install -d -o etcd /var/lib/etcd
systemctl daemon-reload
systemctl enable --now etcd
HOST
done
exec ./restore.sh "$1"
