#!/bin/sh
# talos-single-node: the only node is lost; bootstrap a new node from the latest snapshot
#
# based on Talos: Disaster Recovery, Single Control Plane Node Cluster
#
# Written by firedrill from the scenario's own steps, for a cluster of m1. Adapt it, then test it:
#
#     firedrill run talos-single-node --runbook ./FILE --allow-unsafe-runbook
#
# Substitutes for the source document's dependencies:
# - talosctl: replaced by the commands that it runs on a node
# - the machine type in a node's machine configuration: replaced by the file
#   /system/state/machinetype
# - the EPHEMERAL partition: replaced by etcd's data directory, which is wiped without a reboot
#
# Parts of the source document that this script omits:
# - Preparing Control Plane Nodes, updating the Kubernetes endpoint: the nodes keep their addresses
# - the secret material in the machine configuration: the drill's nodes have none, but a real
#   recovery needs it
#
# shellcheck disable=SC2016,SC2154 # quoted text is expanded on the hosts; firedrill sets the addresses
set -eu

patience=${PATIENCE:-60} # timeout of each wait, in seconds

step() { echo "== $*"; }

# until_ok COMMAND…: retries the command until it succeeds, and prints its last output.
until_ok() {
    end=$(($(date +%s) + patience))
    until answer=$("$@" 2>&1); do
        if [ "$(date +%s)" -ge "$end" ]; then
            echo "timed out after $patience s waiting for: $*" >&2
            echo "last output: $answer" >&2
            exit 1
        fi
        sleep 1
    done
    printf '%s\n' "$answer"
}

# learn WHAT PATTERN: prints the pattern's group from the first matching line of standard input.
learn() {
    found=$(sed -nE "s/$2/\\1/p" | sed 1q)
    [ -n "$found" ] || { echo "no $1 found in the output" >&2; exit 1; }
    echo "$found"
}

# backup N: prints the name of the Nth newest backup. etcdutl refuses to restore a damaged backup:
# set BACKUP=NAME to choose another.
backup() { firedrill backups | awk -v n="$1" '$1 ~ /\.db$/ && ++seen == n { print $1 }'; }
BACKUP=${BACKUP:-$(backup 1)}
[ -n "$BACKUP" ] || { echo "no backup found in $FIREDRILL_BACKUPS" >&2; exit 1; }

# saved NAME: prints the status recorded when the backup was taken. The file's last 32 bytes are its hash.
saved() {
    firedrill backups | awk -v name="$1" '$1 == name {
        printf "%s: hash %s, revision %s, total keys %s, total size %.0f\n", $1, $5, $3, $4, $6 - 32
    }'
}

step '1. order new nodes'
# from Talos: Disaster Recovery, preparing control plane nodes
firedrill host new m1

step '2. apply the machine configuration'
# from Talos: Disaster Recovery, preparing control plane nodes
# simulates restoring the machine configuration from its backup
firedrill host exec m1 -- sh -c 'mkdir -p /system/state && echo controlplane > /system/state/machinetype'

step '3. fetch the latest snapshot'
# from Talos: Disaster Recovery, latest etcd snapshot
# done before anything is wiped, in case no snapshot is intact
firedrill host cp "$FIREDRILL_BACKUPS/$BACKUP" m1:/root/db.snapshot
said=$(saved "$BACKUP")
printf '%s\n' "$said"
hash_at_save=$(printf '%s\n' "$said" | learn 'hash at save' '^.*hash ([0-9a-f]+),.*$')
revision_at_save=$(printf '%s\n' "$said" | learn 'revision at save' '^.*revision ([0-9]+),.*$')
total_keys_at_save=$(printf '%s\n' "$said" | learn 'total keys at save' '^.*total keys ([0-9]+),.*$')
total_size_at_save=$(printf '%s\n' "$said" | learn 'total size at save' '^.*total size ([0-9]+).*$')

step '4. make sure that etcd is preparing on every node'
# from Talos: Disaster Recovery, recovering from the backup
# simulates talosctl service etcd
firedrill host exec m1 -- sh -c 'if pidof etcd; then echo "STATE Running"; exit 1; fi
if test -e /var/lib/etcd && test -n "$(ls -A /var/lib/etcd)"; then echo "STATE Finished, the data directory is not empty"; exit 1; fi
echo "STATE Preparing"'

step '5. check the snapshot against the saved figures'
# from Talos: Disaster Recovery, recovering from the backup
# talosctl bootstrap prints the snapshot's hash, revision, key count and size, which must match the
# values from when it was taken
firedrill host exec m1 -- sh -c "info=\$(etcdutl snapshot status /root/db.snapshot) && json=\$(etcdutl snapshot status /root/db.snapshot --write-out=json) &&
echo \"recovering from snapshot: \$info\" &&
case \"\$info\" in \"$hash_at_save, $revision_at_save, $total_keys_at_save, \"*) ;; *) echo \"this is not the snapshot that was saved\"; exit 1 ;; esac &&
case \"\$json\" in *'\"totalSize\":$total_size_at_save'[,}]*) ;; *) echo \"its size differs from the saved size\"; exit 1 ;; esac"

step '6. bootstrap m1 from the snapshot'
# from Talos: Disaster Recovery, recovering from the backup
# from here on, members start from data that differs from what clients last saw
firedrill host exec m1 -- sh -c "etcdutl snapshot restore /root/db.snapshot --data-dir /var/lib/etcd \\
  --name m1 --initial-advertise-peer-urls $FIREDRILL_PEER_URL_m1 \\
  --initial-cluster m1=$FIREDRILL_PEER_URL_m1 --initial-cluster-token ''"

step '7. start etcd on m1'
# from Talos: Disaster Recovery, recovering from the backup
firedrill host start m1 --initial-cluster="m1=$FIREDRILL_PEER_URL_m1" \
    --initial-cluster-state=new

step '8. wait until m1 is healthy'
# from Talos: Disaster Recovery, recovering from the backup
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1" endpoint health

step '9. point clients at m1'
# the control plane endpoint becomes available on this node first
firedrill announce m1

step '10. wait until every member is healthy'
# from Talos: Disaster Recovery, recovering from the backup
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1" endpoint health

step '11. point clients at all nodes'
# the API server of each node uses its local etcd member
firedrill announce m1
