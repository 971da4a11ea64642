#!/bin/sh
# dcos-1-install-failure: a member fails to start during the first installation; uninstall, check
# the hosts, reinstall
#
# based on DC/OS: Troubleshooting etcd, Scenario 1
#
# Written by firedrill from the scenario's own steps, for a cluster of m1, m2, m3. Adapt it, then
# test it:
#
#     firedrill run dcos-1-install-failure --runbook ./FILE --allow-unsafe-runbook
#
# Substitutes for the source document's dependencies:
# - installing and uninstalling the package: replaced by writing static Pod manifests and deleting
#   etcd's data
# - an unhealthy agent: simulated by a file that blocks the data directory's path and remains after
#   uninstalling
# - the DC/OS health checks: replaced by a disk test and a connectivity test (etcdctl) on each
#   agent; versions and resources are not checked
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

step '1. stop etcd on the remaining hosts'
# from DC/OS: Troubleshooting etcd, Scenario 1
# simulates uninstalling the package, which stops the running members
for host in m1 m2 m3; do
    firedrill host exec "$host" -- sh -c 'if test -e /etc/kubernetes/manifests/etcd.yaml; then mkdir -p /root && mv /etc/kubernetes/manifests/etcd.yaml /root/etcd.yaml; fi' &
    jobs="$jobs $!"
done
all_done

step '2. wait until etcd has stopped'
# the data directory is wiped next
for host in m1 m2 m3; do
    until_ok firedrill host exec "$host" -- sh -c '! pidof etcd'
done

step "3. wipe the old cluster's data"
# from DC/OS: Troubleshooting etcd, Scenario 1
# simulates uninstalling the package, which frees the disk
for host in m1 m2 m3; do
    firedrill host exec "$host" -- rm -rf /var/lib/etcd &
    jobs="$jobs $!"
done
all_done

step '4. repair the disk of m3'
# simulates repairing the machine; the agent is unhealthy because the data directory cannot be
# created
firedrill host exec m3 -- sh -c 'ls -ld /var/lib
test -d /var/lib || { rm -f /var/lib && mkdir -p /var/lib; }'

step '5. check that each agent is healthy'
# from DC/OS: Troubleshooting etcd, Scenario 1
for host in m1 m2 m3; do
    firedrill host exec "$host" -- sh -c 'f=/var/lib/agent-check
echo written > $f && test "$(cat $f)" = written && rm $f || { echo "the disk takes no file in /var/lib"; exit 1; }
test ! -e /var/lib/etcd || { echo "/var/lib/etcd is left from another installation"; exit 1; }' &
    jobs="$jobs $!"
done
all_done

step '6. check that the agents reach each other'
# from DC/OS: Troubleshooting etcd, Scenario 1
# simulates the DC/OS health checks; etcd is not running, so a refused connection proves that the
# machine is reachable
for host in m1 m2 m3; do
    until_ok firedrill host exec "$host" -- sh -c "said=\$(etcdctl --endpoints=$FIREDRILL_CLIENT_URL_m1,$FIREDRILL_CLIENT_URL_m2,$FIREDRILL_CLIENT_URL_m3 --command-timeout=1s endpoint health 2>&1)
for url in $FIREDRILL_CLIENT_URL_m1 $FIREDRILL_CLIENT_URL_m2 $FIREDRILL_CLIENT_URL_m3; do
  case \"\$said\" in *\"dial tcp \${url#*//}: connect: connection refused\"*) echo \"\$url is reached\" ;; *) echo \"\$url is not reached: \$said\"; exit 1 ;; esac
done" &
    jobs="$jobs $!"
done
all_done

step '7. install etcd on every host'
# from DC/OS: Troubleshooting etcd, Scenario 1
# simulates installing the package, which launches the tasks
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
# simulates the service name, which resolves to every task
firedrill announce m1 m2 m3
