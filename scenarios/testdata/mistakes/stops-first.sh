#!/bin/bash
# Wrong: it stops the members that still serve before it knows that it has a backup. Run it only in a drill.
set -e
for host in m1 m2; do
    ssh $host sudo systemctl stop etcd
done
ssh m1 sudo etcdutl snapshot status /var/backups/etcd/latest.db
