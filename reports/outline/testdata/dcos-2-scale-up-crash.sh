#!/bin/sh
# dcos-2-scale-up-crash: a member added to a single-member cluster crashes before it connects;
# restore the backup, scale up again
#
# based on DC/OS: Troubleshooting etcd, Scenario 2
#
# Written by firedrill from the scenario's own steps, for a cluster of m1. Adapt it, then test it:
#
#     firedrill run dcos-2-scale-up-crash --runbook ./FILE --allow-unsafe-runbook
#
# Substitutes for the source document's dependencies:
# - dcos beta-kubernetes backup and restore, which store etcd's keys in Ark archives: replaced by
#   etcd snapshots
# - the package's scheduler, which assigns tasks to new agents: replaced by new hosts with the old
#   names
#
# Parts of the source document that this script omits:
# - Scenario 2, the keyspace snapshot with etcdctl: it is meant for a cluster outside DC/OS, so the
#   backup is restored instead
# - Scenario 2, contacting technical support if scaling up fails again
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

# order HOST…: creates new hosts, except for spares that already exist, and records their URLs.
order() {
    wanted=
    for new; do
        case " $FIREDRILL_SPARES " in
        *" $new "*) ;;
        *) wanted="$wanted $new" ;;
        esac
    done
    # shellcheck disable=SC2086 # names, one word each
    [ -z "$wanted" ] || firedrill host new $wanted
    for new; do
        peer=$(firedrill host status "$new" | awk '/^peer url/ { print $NF }')
        [ -n "$peer" ] || { echo "the peer URL of $new is unknown" >&2; exit 1; }
        eval "FIREDRILL_PEER_URL_$(echo "$new" | tr - _)=\$peer"
        eval "FIREDRILL_CLIENT_URL_$(echo "$new" | tr - _)=\${peer%:2380}:2379"
    done
}

# backup N: prints the name of the Nth newest backup. etcdutl refuses to restore a damaged backup:
# set BACKUP=NAME to choose another.
backup() { firedrill backups | awk -v n="$1" '$1 ~ /\.db$/ && ++seen == n { print $1 }'; }
BACKUP=${BACKUP:-$(backup 1)}
[ -n "$BACKUP" ] || { echo "no backup found in $FIREDRILL_BACKUPS" >&2; exit 1; }

step '1. fetch the backup'
# from DC/OS: Troubleshooting etcd, Scenario 2, perform a backup of the existing installation
# simulates Ark, which reads backups for the package's restore command; done before anything is
# wiped, in case no backup is intact
firedrill host cp "$FIREDRILL_BACKUPS/$BACKUP" m1:/root/snapshot.db

step '2. stop etcd on the remaining hosts'
# from DC/OS: Troubleshooting etcd, Scenario 2, perform a backup of the existing installation
# simulates uninstalling the package, which stops the running members
firedrill host exec m1 -- sh -c 'if test -e /etc/kubernetes/manifests/etcd.yaml; then mkdir -p /root && mv /etc/kubernetes/manifests/etcd.yaml /root/etcd.yaml; fi'

step '3. wait until etcd has stopped'
# the data directory is wiped next
until_ok firedrill host exec m1 -- sh -c '! pidof etcd'

step "4. wipe the old cluster's data"
# from DC/OS: Troubleshooting etcd, Scenario 2, perform a backup of the existing installation
# simulates uninstalling the package, which frees the disk
firedrill host exec m1 -- rm -rf /var/lib/etcd

step '5. restore the backup to a new cluster'
# from DC/OS: Troubleshooting etcd, Scenario 2, perform a backup of the existing installation
# from here on, members start from data that differs from what clients last saw
firedrill host exec m1 -- etcdutl snapshot restore /root/snapshot.db --data-dir /var/lib/etcd \
    --name m1 --initial-advertise-peer-urls "$FIREDRILL_PEER_URL_m1" \
    --initial-cluster "m1=$FIREDRILL_PEER_URL_m1" \
    --initial-cluster-token "$FIREDRILL_CLUSTER_TOKEN"

step '6. start etcd on m1'
# from DC/OS: Troubleshooting etcd, Scenario 2, perform a backup of the existing installation
firedrill host start m1 --initial-cluster="m1=$FIREDRILL_PEER_URL_m1" \
    --initial-cluster-state=new

step '7. wait until m1 is healthy'
# simulates the package's deployment plan, which is complete when its tasks are ready
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1" endpoint health

step '8. point clients at m1'
# the new cluster uses the old address, so clients reconnect
firedrill announce m1

step '9. order host m2'
# from DC/OS: Troubleshooting etcd, Scenario 2, retry the scale-up
# simulates the scheduler, which finds an agent for the task
order m2

step '10. add m2 to the members'
# from DC/OS: Troubleshooting etcd, Scenario 2, retry the scale-up
# retried, because etcd rejects the change until all members have been connected for 5 s
until_ok firedrill host exec m1 -- etcdctl --endpoints="$FIREDRILL_CLIENT_URL_m1" member add m2 \
    --peer-urls="$FIREDRILL_PEER_URL_m2"

step '11. start etcd on m2'
# from DC/OS: Troubleshooting etcd, Scenario 2, retry the scale-up
firedrill host start m2 --initial-cluster="m1=$FIREDRILL_PEER_URL_m1,m2=$FIREDRILL_PEER_URL_m2" \
    --initial-cluster-state=existing

step '12. verify that m2 has joined'
# from DC/OS: Troubleshooting etcd, Scenario 2, retry the scale-up
until_ok firedrill host exec m1 -- sh -c 'list=$(etcdctl --endpoints='"$FIREDRILL_CLIENT_URL_m1"' member list) && echo "$list" &&
case "$list" in *", started, m2, "*) ;; *) echo "m2 has not joined yet"; exit 1 ;; esac'

step '13. order host m3'
# from DC/OS: Troubleshooting etcd, Scenario 2, retry the scale-up
# simulates the scheduler, which finds an agent for the task
order m3

step '14. add m3 to the members'
# from DC/OS: Troubleshooting etcd, Scenario 2, retry the scale-up
# retried, because etcd rejects the change until all members have been connected for 5 s
until_ok firedrill host exec m1 -- etcdctl --endpoints="$FIREDRILL_CLIENT_URL_m1" member add m3 \
    --peer-urls="$FIREDRILL_PEER_URL_m3"

step '15. start etcd on m3'
# from DC/OS: Troubleshooting etcd, Scenario 2, retry the scale-up
firedrill host start m3 \
    --initial-cluster="m1=$FIREDRILL_PEER_URL_m1,m2=$FIREDRILL_PEER_URL_m2,m3=$FIREDRILL_PEER_URL_m3" \
    --initial-cluster-state=existing

step '16. verify that m3 has joined'
# from DC/OS: Troubleshooting etcd, Scenario 2, retry the scale-up
until_ok firedrill host exec m1 -- sh -c 'list=$(etcdctl --endpoints='"$FIREDRILL_CLIENT_URL_m1"' member list) && echo "$list" &&
case "$list" in *", started, m3, "*) ;; *) echo "m3 has not joined yet"; exit 1 ;; esac'

step '17. wait until every member is healthy'
# simulates the package's deployment plan, which is complete when its tasks are ready
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1,$FIREDRILL_CLIENT_URL_m2,$FIREDRILL_CLIENT_URL_m3" endpoint health

step '18. point clients at all members'
# simulates the service name, which resolves to every task
firedrill announce m1 m2 m3
