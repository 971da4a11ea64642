#!/bin/bash
# Two hosts come back during the last question, and still cannot reach the survivor.
. ./lib.sh

stop 'm2 m3'
cut_off 'm2 m3'
at m1 'iptables -A INPUT -p tcp --dport 2380 -s 192.0.2.12,192.0.2.13 -j REJECT'
eventually at m1 'curl -s localhost:2379/metrics | grep "^etcd_server_has_leader 0"'
begin a rebuild.sh m1
reply a yes
reaches a 'Type fenced'

at 'm2 m3' 'iptables -F INPUT; iptables -A INPUT -p tcp --dport 2380 -s 192.0.2.11 -j REJECT'
start 'm2 m3'
eventually at m2 'etcdctl put age newer'
reply a fenced
ends a
((status == 1)) || fail "the rebuild exited with $status"
says 'etcd still runs on m2' 'nothing was changed'
