#!/bin/sh
# dcos-4-quorum-loss: two of three hosts lost; the cluster is re-created from the previous backup
#
# based on DC/OS: Troubleshooting etcd, Scenario 4, two or more etcd tasks crash permanently
#
# Written by firedrill from the scenario's own steps, for a cluster of m1, m2, m3. Adapt it, then
# test it:
#
#     firedrill run dcos-4-quorum-loss --runbook ./FILE --allow-unsafe-runbook
#
# Substitutes for the source document's dependencies:
# - dcos beta-kubernetes backup and restore, which store etcd's keys in Ark archives: replaced by
#   etcd snapshots
# - the package's scheduler, which assigns tasks to new agents: replaced by new hosts with the old
#   names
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

# all_done: waits for the commands that were started in parallel, and fails if any of them failed.
jobs=
all_done() {
    for job in $jobs; do
        wait "$job" || { echo "the command failed on a host" >&2; exit 1; }
    done
    jobs=
}

# url PEER|CLIENT HOST: prints the peer or client URL of a host's etcd.
url() { eval "echo \"\$FIREDRILL_$1_URL_$(echo "$2" | tr - _)\""; }

# backup N: prints the name of the Nth newest backup. etcdutl refuses to restore a damaged backup:
# set BACKUP=NAME to choose another.
backup() { firedrill backups | awk -v n="$1" '$1 ~ /\.db$/ && ++seen == n { print $1 }'; }
BACKUP=${BACKUP:-$(backup 1)}
[ -n "$BACKUP" ] || { echo "no backup found in $FIREDRILL_BACKUPS" >&2; exit 1; }

step '1. order new hosts'
# from DC/OS: Troubleshooting etcd, Scenario 4, two or more etcd tasks crash permanently
# simulates the scheduler, which finds other agents for the tasks
firedrill host new m2 m3

step '2. fetch the backup to every host'
# from DC/OS: Troubleshooting etcd, Scenario 4, two or more etcd tasks crash permanently
# simulates Ark, which reads backups for the package's restore command; done before anything is
# wiped, in case no backup is intact
for host in m1 m2 m3; do
    firedrill host cp "$FIREDRILL_BACKUPS/$BACKUP" "$host:/root/snapshot.db" &
    jobs="$jobs $!"
done
all_done

step '3. stop etcd on the remaining hosts'
# from DC/OS: Troubleshooting etcd, Scenario 4, two or more etcd tasks crash permanently
# simulates uninstalling the package, which stops the running members
for host in m1 m2 m3; do
    firedrill host exec "$host" -- sh -c 'if test -e /etc/kubernetes/manifests/etcd.yaml; then mkdir -p /root && mv /etc/kubernetes/manifests/etcd.yaml /root/etcd.yaml; fi' &
    jobs="$jobs $!"
done
all_done

step '4. wait until etcd has stopped'
# the data directory is wiped next
for host in m1 m2 m3; do
    until_ok firedrill host exec "$host" -- sh -c '! pidof etcd'
done

step "5. wipe the old cluster's data"
# from DC/OS: Troubleshooting etcd, Scenario 4, two or more etcd tasks crash permanently
# simulates uninstalling the package, which frees the disk
for host in m1 m2 m3; do
    firedrill host exec "$host" -- rm -rf /var/lib/etcd &
    jobs="$jobs $!"
done
all_done

step '6. restore the backup on every host'
# from DC/OS: Troubleshooting etcd, Scenario 4, two or more etcd tasks crash permanently
# from here on, members start from data that differs from what clients last saw
for host in m1 m2 m3; do
    firedrill host exec "$host" -- etcdutl snapshot restore /root/snapshot.db \
        --data-dir /var/lib/etcd --name "$host" \
        --initial-advertise-peer-urls "$(url PEER "$host")" \
        --initial-cluster "m1=$FIREDRILL_PEER_URL_m1,m2=$FIREDRILL_PEER_URL_m2,m3=$FIREDRILL_PEER_URL_m3" \
        --initial-cluster-token "$FIREDRILL_CLUSTER_TOKEN" &
    jobs="$jobs $!"
done
all_done

step '7. start etcd on every host'
# from DC/OS: Troubleshooting etcd, Scenario 4, two or more etcd tasks crash permanently
for host in m1 m2 m3; do
    firedrill host start "$host" \
        --initial-cluster="m1=$FIREDRILL_PEER_URL_m1,m2=$FIREDRILL_PEER_URL_m2,m3=$FIREDRILL_PEER_URL_m3" \
        --initial-cluster-state=new
done

step '8. wait until every member is healthy'
# simulates the package's deployment plan, which is complete when its tasks are ready
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1,$FIREDRILL_CLIENT_URL_m2,$FIREDRILL_CLIENT_URL_m3" endpoint health

step '9. point clients at the cluster'
# the new members use the old addresses, so clients reconnect
firedrill announce m1 m2 m3
