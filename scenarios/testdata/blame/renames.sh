#!/bin/bash
# renames.sh NAME1 NAME2 NAME3 restores the backup, and gives the members on m1, m2 and m3 these names.
[ -d /.firedrill ] || { echo "this is not a drill" >&2; exit 99; }
set -eu
cluster=a=http://m1:2380,b=http://m2:2380,c=http://m3:2380
for host in m1 m2 m3; do
    ssh "$host" sudo systemctl stop etcd
done
for member in a:m1 b:m2 c:m3; do
    host=${member#*:}
    # shellcheck disable=SC2087 # the variables are those of this script
    ssh "$host" sudo bash -e <<END
mv /var/lib/etcd /var/lib/etcd.old
etcdutl snapshot restore /var/backups/etcd/latest.db --data-dir /var/lib/etcd --name ${member%:*} --initial-cluster $cluster \
    --initial-advertise-peer-urls http://$host:2380 --bump-revision 1000000000 --mark-compacted
chown -R etcd:etcd /var/lib/etcd
sed -i 's/^ETCD_NAME=.*/ETCD_NAME=$1/; s/$host=http/$1=http/' /etc/default/etcd
systemctl start --no-block etcd
END
    shift
done
until etcdctl --endpoints m1:2379,m2:2379,m3:2379 endpoint health; do sleep 1; done
