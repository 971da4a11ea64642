#!/bin/bash
# compare-times.sh SCRIPT SNAPSHOT RUNS prints the median milliseconds of that many runs of restore.sh, and then those of SCRIPT.
# Run it only in a drill of the built-in systemd cluster.
set -euo pipefail
shopt -s inherit_errexit

# The default quota is smaller than a large snapshot.
for host in m1 m2 m3; do
    ssh -n "root@$host" "systemctl set-environment ETCD_QUOTA_BACKEND_BYTES=$((8 << 30))"
done

measure() {
    for host in m1 m2 m3; do
        ssh -n "root@$host" 'systemctl kill -s KILL etcd; systemctl stop etcd; systemctl reset-failed etcd; rm -rf /var/lib/etcd/*; sync'
    done
    local began=${EPOCHREALTIME/./}
    bash "$@" <<<yes &>/tmp/output || { cat /tmp/output >&2; exit 1; }
    echo $(((${EPOCHREALTIME/./} - began) / 1000))
}

median() { printf '%s\n' "$@" | sort -n | sed -n "$((($# + 1) / 2))p"; }

for ((round = 0; round < $3; round++)); do
    ours[round]=$(measure restore.sh "$2")
    theirs[round]=$(measure "$1" "$2")
done
median "${ours[@]}"
median "${theirs[@]}"
