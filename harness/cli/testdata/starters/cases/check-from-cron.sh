#!/bin/bash
# Each host has a fault that keeps etcd from starting again, at the latest tomorrow. cron mails all of them.
. ./lib.sh

at m1 'sed -i s,pki/peer.crt,pki/peer-2.crt, /etc/default/etcd; chown root /var/lib/etcd/member/snap/db'
at m2 'chown root /etc/etcd/pki/peer.key; cp /etc/etcd/pki/ca.crt /etc/etcd/pki/server.key'
at m3 'cd /etc/etcd/pki; openssl x509 -in peer.crt -signkey peer.key -days 1 -out peer.crt'
changes_nothing run 1 replace-member.sh --check
! output=$(bash restore.sh --check 2>&1 >/dev/null) || fail "the check has passed"
says 'm1: .*peer-2.crt, which is missing' 'm1: .*cannot write to .*/db' 'm2: .*cannot read .*peer.key' 'm2: .*server.key is not the key' \
    'm3: .*peer.crt expires within 30 days'
