#!/bin/sh
# openshift-disk-full: old logs fill every host's file system, and etcd exits; delete the logs
#
# based on OpenShift runbook: NodeFilesystemSpaceFillingUp, mitigation
#
# Written by firedrill from the scenario's own steps, for a cluster of m1, m2, m3. Adapt it, then
# test it:
#
#     firedrill run openshift-disk-full --runbook ./FILE --allow-unsafe-runbook
#
# Substitutes for the source document's dependencies:
# - oc debug, df and du: replaced by creating a test file and running ls on the host
# - the journal and journalctl --vacuum-time: replaced by audit logs on etcd's disk, and rm
#
# Parts of the source document that this script omits:
# - mitigation, steps 1 and 4, unused images and oc adm cordon: the hosts have neither images nor a
#   scheduler
# - mitigation, step 3, larger partitions and log rotation: these are long-term measures
#
# Exit status 77: the procedure does not apply, and nothing was changed.
#
# shellcheck disable=SC2016,SC2154 # quoted text is expanded on the hosts; firedrill sets the addresses
set -eu

patience=${PATIENCE:-60} # timeout of each wait, in seconds

step() { echo "== $*"; }

# refuse: exits because the procedure does not apply. The previous command printed the reason.
refuse() { exit 77; }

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

step '1. confirm that the file system is full'
# from OpenShift runbook: NodeFilesystemSpaceFillingUp, diagnosis, step 2
# if this step fails, the procedure does not apply and stops
firedrill host exec m1 -- sh -c 'if file=$(mktemp -p /var/lib); then rm "$file"; echo "the file system has room"; exit 1; fi' || refuse

step '2. look for large logs'
# from OpenShift runbook: NodeFilesystemSpaceFillingUp, diagnosis, step 5
for host in m1 m2 m3; do
    firedrill host exec "$host" -- sh -c "find /var/lib -type f -name '*.log' -exec ls -l {} ';'"
done

step '3. delete the logs'
# from OpenShift runbook: NodeFilesystemSpaceFillingUp, mitigation, step 2
for host in m1 m2 m3; do
    firedrill host exec "$host" -- sh -c "find /var/lib -type f -name '*.log' -exec rm {} ';'"
done

step '4. wait until every member is healthy'
# the runbook warns that etcd can crash, but does not check that etcd has recovered
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1,$FIREDRILL_CLIENT_URL_m2,$FIREDRILL_CLIENT_URL_m3" endpoint health
