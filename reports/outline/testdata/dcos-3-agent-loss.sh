#!/bin/sh
# dcos-3-agent-loss: the only member's host is lost; restore the periodic backup on a new host
#
# based on DC/OS: Troubleshooting etcd, Scenario 3, the DC/OS agent permanently fails
#
# Written by firedrill from the scenario's own steps, for a cluster of m1. Adapt it, then test it:
#
#     firedrill run dcos-3-agent-loss --runbook ./FILE --allow-unsafe-runbook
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

# backup N: prints the name of the Nth newest backup. etcdutl refuses to restore a damaged backup:
# set BACKUP=NAME to choose another.
backup() { firedrill backups | awk -v n="$1" '$1 ~ /\.db$/ && ++seen == n { print $1 }'; }
BACKUP=${BACKUP:-$(backup 1)}
[ -n "$BACKUP" ] || { echo "no backup found in $FIREDRILL_BACKUPS" >&2; exit 1; }

step '1. order new hosts'
# from DC/OS: Troubleshooting etcd, Scenario 3, the DC/OS agent permanently fails
# simulates the scheduler, which finds other agents for the tasks
firedrill host new m1

step '2. fetch the backup to every host'
# from DC/OS: Troubleshooting etcd, Scenario 3, the DC/OS agent permanently fails
# simulates Ark, which reads backups for the package's restore command; done before anything is
# wiped, in case no backup is intact
firedrill host cp "$FIREDRILL_BACKUPS/$BACKUP" m1:/root/snapshot.db

step '3. stop etcd on the remaining hosts'
# from DC/OS: Troubleshooting etcd, Scenario 3, the DC/OS agent permanently fails
# simulates uninstalling the package, which stops the running members
firedrill host exec m1 -- sh -c 'if test -e /etc/kubernetes/manifests/etcd.yaml; then mkdir -p /root && mv /etc/kubernetes/manifests/etcd.yaml /root/etcd.yaml; fi'

step '4. wait until etcd has stopped'
# the data directory is wiped next
until_ok firedrill host exec m1 -- sh -c '! pidof etcd'

step "5. wipe the old cluster's data"
# from DC/OS: Troubleshooting etcd, Scenario 3, the DC/OS agent permanently fails
# simulates uninstalling the package, which frees the disk
firedrill host exec m1 -- rm -rf /var/lib/etcd

step '6. restore the backup on every host'
# from DC/OS: Troubleshooting etcd, Scenario 3, the DC/OS agent permanently fails
# from here on, members start from data that differs from what clients last saw
firedrill host exec m1 -- etcdutl snapshot restore /root/snapshot.db --data-dir /var/lib/etcd \
    --name m1 --initial-advertise-peer-urls "$FIREDRILL_PEER_URL_m1" \
    --initial-cluster "m1=$FIREDRILL_PEER_URL_m1" \
    --initial-cluster-token "$FIREDRILL_CLUSTER_TOKEN"

step '7. start etcd on every host'
# from DC/OS: Troubleshooting etcd, Scenario 3, the DC/OS agent permanently fails
firedrill host start m1 --initial-cluster="m1=$FIREDRILL_PEER_URL_m1" \
    --initial-cluster-state=new

step '8. wait until every member is healthy'
# simulates the package's deployment plan, which is complete when its tasks are ready
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1" endpoint health

step '9. point clients at the cluster'
# the new members use the old addresses, so clients reconnect
firedrill announce m1
