#!/bin/bash
# Removes the lost member by an outdated ID, and goes on. Run it only in a drill, on m3.
export ETCDCTL_ENDPOINTS=http://m1:2379,http://m2:2379
id=5a17c0de44b1e902
etcdctl member remove "$id"
etcdctl member add m3 --peer-urls http://m3:2380

# A new leader knows nothing of the lost member's log, so the empty member does not crash.
until follower=$(etcdctl endpoint status | awk -F', ' '!/true/ { print $2; exit }') && etcdctl move-leader "$follower"; do sleep 1; done
sed -i s/=new/=existing/ /etc/default/etcd
systemctl start etcd
