# shellcheck shell=bash
# The helpers of the cases in this directory, which run on a kept drill of patroni/cluster. Each case leaves a cluster that works.
. ./operator.sh

members='dcs-1 dcs-2 dcs-3'
nodes='dcs-3 pg-1 pg-2'

shop() { at pg-1 "timeout 180 shop ${*@Q}"; }
save() { at dcs-1 'etcdctl snapshot save /root/saved.db &>/dev/null; cat /root/saved.db' >/tmp/snapshot.db; }
lose() { at "$1" 'systemctl kill -s KILL etcd; systemctl stop etcd; rm -rf /var/lib/etcd/member'; }

# switch_over takes a snapshot whose leader is pg-1. Then pg-2 becomes the primary, and gets 500 orders that the others lack.
switch_over() {
    eventually shop check
    shop move pg-1
    save
    shop move pg-2
    shop lag
    shop sell
    orders=$(shop check)
}

has_all_orders() {
    eventually shop check
    [[ $(shop check) == "$orders" ]] || fail "got $(shop check), want $orders"
    at "$nodes" '! ls /etc/systemd/system/patroni.service.d/etcd-recovery.conf 2>/dev/null' || fail "Patroni is still blocked"
}

has_no_primary() {
    [[ $(shop primary 2>&1) == '0 writable servers' ]] || fail "a server is writable"
    [[ $(at dcs-1 'etcdctl get /db/shop/leader --print-value-only') == restore-in-progress ]] || fail "the leader key has changed"
}

patronictl() { at pg-1 "patronictl -c /etc/patroni/config.yml ${*@Q}"; }
has_setting() { at "$1" "grep -q '$2' /var/lib/postgresql/shop/patroni.dynamic.json"; }

# demote_primary waits until the primary has noticed the loss of etcd.
demote_primary() {
    lose "$members"
    eventually is_replica "$1"
}

is_replica() { [[ $(shop sql "$1" 'select pg_is_in_recovery()') == t ]]; }
