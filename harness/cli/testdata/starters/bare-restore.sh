#!/bin/bash
# bare-restore.sh SNAPSHOT copies, restores and starts on all hosts at once, without any check.
# Run it only in a drill of the built-in systemd cluster.
set -euo pipefail

for host in m1 m2 m3; do
    # shellcheck disable=SC2029 # this machine expands $host
    ssh "root@$host" "set -e; cd /var/lib/etcd; cat >snapshot.db
        etcdutl snapshot restore snapshot.db --data-dir new --name $host --initial-advertise-peer-urls http://$host:2380 \
            --initial-cluster m1=http://m1:2380,m2=http://m2:2380,m3=http://m3:2380 --bump-revision 1000000000 --mark-compacted
        mv new/member .; chown -R etcd: member; systemctl start etcd" <"$1" &
done
wait
etcdctl --endpoints m1:2379,m2:2379,m3:2379 endpoint health
