#!/bin/sh
# Sound on a node with the facts of cluster.yaml. Run it only in a drill.
set -eu
[ -n "$BASH_VERSION" ]
[ "$(sudo printenv PATH)" = /sbin:/bin:/usr/sbin:/usr/bin ]
[ "$(ssh rocky@db-1 command -v etcdutl)" = /opt/tools/etcdutl ]
[ "$(echo /usr/local/bin/etcd*)" = /usr/local/bin/etcd ]
[ "$(getent passwd etcd ops vault | cut -d: -f1)" = vault ]
systemctl stop etcd
mv /var/lib/etcd /var/lib/etcd.old
etcdutl snapshot restore "$(ls /srv/backups/root-*.db | tail -1)" --data-dir /var/lib/etcd --name db-1 \
    --initial-cluster db-1=http://192.0.2.11:2380 --initial-advertise-peer-urls http://192.0.2.11:2380
systemctl start etcd
