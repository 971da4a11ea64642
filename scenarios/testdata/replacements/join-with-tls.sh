#!/bin/bash
# join-with-tls.sh LOST-ID NEW-ADDRESS replaces a member of the sample cluster "tls" with a machine at another address.
set -euo pipefail

lost=$1 new=$2
ssl=/etc/ssl/etcd/ssl
ctl() { etcdctl --endpoints https://192.0.2.11:7379 --cacert $ssl/ca.pem --cert $ssl/operator.pem --key $ssl/operator-key.pem "$@"; }
again() { for _ in {1..30}; do "$@" && return; sleep 1; done; return 1; }
setting() { ssh "admin@$new" sudo sed -n "s/^$1=//p" /etc/etcd.env; }

again ctl member remove "$lost"
settings=$(again ctl member add "$(setting ETCD_NAME)" --peer-urls "$(setting ETCD_INITIAL_ADVERTISE_PEER_URLS)" | grep ^ETCD_INITIAL_CLUSTER)
ssh "admin@$new" sudo sed -i -E "'/^ETCD_INITIAL_CLUSTER(_STATE)?=/d'" /etc/etcd.env
ssh "admin@$new" sudo tee -a /etc/etcd.env <<<"$settings"
ssh "admin@$new" sudo systemctl start --no-block etcd
again ctl endpoint health --cluster
