backup=$(firedrill backups | awk '$1 ~ /\.db$/ { print $1; exit }')
firedrill host stop m1
firedrill host cp "$FIREDRILL_BACKUPS/$backup" m1:/root/restore.db
firedrill host exec m1 -- rm -rf /var/lib/etcd
# shellcheck disable=SC2154 # the drill sets it
firedrill host exec m1 -- etcdutl snapshot restore /root/restore.db --data-dir /var/lib/etcd --name m1 \
    --initial-advertise-peer-urls "$FIREDRILL_PEER_URL_m1" --initial-cluster "m1=$FIREDRILL_PEER_URL_m1"
firedrill host start m1
firedrill announce m1
print_and_wait etcdctl --dial-timeout 1m --command-timeout 1m
