scp -q /var/backups/etcd/latest.db m1:/var/tmp/restore.db
ssh m1 sudo bash -eus <<'NODE'
. /etc/default/etcd
systemctl stop etcd
rm -rf /var/lib/etcd
etcdutl snapshot restore /var/tmp/restore.db --data-dir /var/lib/etcd --name "$ETCD_NAME" \
    --initial-advertise-peer-urls "$ETCD_INITIAL_ADVERTISE_PEER_URLS" --initial-cluster "$ETCD_INITIAL_CLUSTER"
chown -R etcd: /var/lib/etcd
systemctl reset-failed etcd
systemctl start etcd
NODE
print_and_wait etcdctl --endpoints http://m1:2379 --dial-timeout 1m --command-timeout 1m
