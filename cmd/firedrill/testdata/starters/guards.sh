#!/bin/bash
# Makes an operator's mistakes with the starter runbooks beside it, after quorum-lost on the built-in systemd cluster.
# Run it only in a drill.
set -euo pipefail

# refuses STATUS TEXT SCRIPT ARGUMENT
refuses() {
    local status=0 output
    output=$(bash "${@:3}" 2>&1 <<<"${answer:-yes}") || status=$?
    [[ $status == "$1" && $output == *"$2"* ]] || { echo "${*:3} exited with $status, want $1 and '$2': $output" >&2; exit 1; }
}
backup=/var/backups/etcd/latest.db

refuses 1 "is not one of" ./rebuild.sh m4
refuses 1 "has no usable data" ./rebuild.sh m3
answer=no refuses 1 "not confirmed" ./restore.sh $backup

ssh m1 sudo tee -a /etc/default/etcd <<<'ETCD_FORCE_NEW_CLUSTER="true"'
refuses 1 "would split the cluster" ./rebuild.sh m1
ssh m1 sudo sed -i /FORCE_NEW_CLUSTER/d /etc/default/etcd

# m2 becomes a stale survivor whose data directory is a symbolic link.
ssh m2 "sudo mv /var/lib/etcd /var/lib/moved && sudo ln -s moved /var/lib/etcd"
ssh m2 sudo install -D $backup /var/lib/etcd/member/snap/db
refuses 1 "rebuild from m1" ./rebuild.sh m2

# The data directory of m3 becomes a mount point, and the survivor is down.
ssh m3 sudo mount --bind /var/lib/etcd /var/lib/etcd
ssh m1 "sudo systemctl kill --signal KILL etcd && sudo systemctl stop etcd"
bash ./rebuild.sh m1 <<<yes

refuses 77 "has quorum" ./rebuild.sh m1
refuses 77 "has quorum" ./restore.sh $backup
sed '/client_url=/s/http:/https:/g' ./restore.sh >/tmp/wrong-url.sh
refuses 1 "cannot tell" /tmp/wrong-url.sh $backup
sed '/client_url=/s/:2379/:2389/g' ./restore.sh >/tmp/wrong-port.sh
refuses 1 "etcd runs here, but not at" /tmp/wrong-port.sh $backup
sed 's/^hosts=.*/hosts=(m1 m2)/' ./replace-member.sh >/tmp/outdated.sh
refuses 1 "out of date" /tmp/outdated.sh m2
