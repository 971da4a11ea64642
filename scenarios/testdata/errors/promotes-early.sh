#!/bin/bash
# The mistake: the learner is never started.
set -e
export ETCDCTL_ENDPOINTS=http://m1:2379
id_of_m3() { etcdctl member list | awk -F', ' '$4 == "http://m3:2380" { print $1 }'; }
until etcdctl member remove "$(id_of_m3)"; do sleep 1; done
until etcdctl member add m3 --learner --peer-urls http://m3:2380; do sleep 1; done
for try in 1 2; do
    if etcdctl member promote "$(id_of_m3)" 2>&1; then exit 0; fi
    echo "try $try failed"
    sleep 1
done
echo "ERROR: m3 has no vote" >&2
exit 1
