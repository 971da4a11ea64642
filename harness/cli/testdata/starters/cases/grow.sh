#!/bin/bash
# Service returns on one host. The others join later, and a failed join costs no quorum.
. ./lib.sh

lose_quorum
at m1 'iptables -A INPUT -p tcp --dport 2380 -j REJECT'
answers='yes fenced' run 1 restore.sh --without m1 /tmp/snapshot.db
says 'etcd still runs on m1'
at m1 'iptables -F INPUT'
cut_off m1
answers='yes fenced' run 1 restore.sh /tmp/snapshot.db
says 'etcd still runs at https://192.0.2.11'
at m1 'iptables -F INPUT'

cut_off m3
answers='yes yes' run 1 rebuild.sh --without m2 m1
answers='yes fenced' run 0 rebuild.sh --without m2 m1
says 'Have you fenced m2 m3'
has_voters 1
at m3 'iptables -F INPUT'

at m2 'chown root /etc/etcd/pki/peer.key'
run 1 "$(with_facts replace-member.sh start_timeout=1)" m2
says 'm2 has not joined m1' 'peer.key: permission denied'
has_voters 1
has_data m1 new

at m2 'chown etcd /etc/etcd/pki/peer.key'
run 0 replace-member.sh m2
has_voters 2
at m3 'sed -i /_PEER_URLS/s/2380/2390/ /etc/default/etcd'
run 0 replace-member.sh m3
says 'at https://192.0.2.13:2390'
has_voters 3
has_data "$all" new
