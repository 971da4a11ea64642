#!/bin/sh
# kubeadm-force-new-cluster-learner: like kubeadm-force-new-cluster, but the other members rejoin as
# learners and are promoted
#
# based on Recovering from a major etcd failure, all steps
#
# Written by firedrill from the scenario's own steps, for a cluster of m1, m2, m3. Adapt it, then
# test it:
#
#     firedrill run kubeadm-force-new-cluster-learner --runbook ./FILE --allow-unsafe-runbook
#
# Substitutes for the source document's dependencies:
# - the document's etcdctl v2 flags (--ca-file, --cert-file, --key-file): replaced by the v3 flags
# - docker container ls, docker logs and docker exec on m1: replaced by etcdctl endpoint health and
#   a shell on the host
# - the kubelet: replaced by firedrill's host agent, which runs etcd from the same manifest
#
# Parts of the source document that this script omits:
# - step 1, choosing the master to rebuild from: the scenario specifies the master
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

# learn WHAT PATTERN: prints the pattern's group from the first matching line of standard input.
learn() {
    found=$(sed -nE "s/$2/\\1/p" | sed 1q)
    [ -n "$found" ] || { echo "no $1 found in the output" >&2; exit 1; }
    echo "$found"
}

# change_manifest HOST FILE --FLAG=VALUE…: adds or replaces flags in an etcd manifest on a host.
change_manifest() {
    at=$1
    file=$2
    shift 2
    firedrill host exec "$at" -- cat "$file" >manifest.old
    awk -v flags="$*" '
        BEGIN { n = split(flags, flag, " ") }
        $1 == "-" && $2 ~ /^--/ {
            for (i = 1; i <= n; i++) if (index($2, substr(flag[i], 1, index(flag[i], "="))) == 1) next
        }
        { print }
        $1 == "-" && $2 == "etcd" {
            sub(/etcd$/, "")
            for (i = 1; i <= n; i++) print $0 flag[i]
        }' manifest.old >manifest.new
    firedrill host cp manifest.new "$at:$file"
}

step '1. stop etcd on all masters'
# from Recovering from a major etcd failure, step 2
for host in m1 m2 m3; do
    firedrill host exec "$host" -- sh -c 'mkdir -p /root && mv /etc/kubernetes/manifests/etcd.yaml /root/etcd.yaml' &
    jobs="$jobs $!"
done
all_done

step '2. wait until etcd has stopped on all masters'
# a clean stop matters, because --force-new-cluster discards entries that were not yet persisted as
# committed
for host in m1 m2 m3; do
    until_ok firedrill host exec "$host" -- sh -c '! pidof etcd' &
    jobs="$jobs $!"
done
all_done

step '3. add --force-new-cluster to the manifest of m1'
# from Recovering from a major etcd failure, step 3
change_manifest m1 /root/etcd.yaml --force-new-cluster=true

step '4. start etcd on m1'
# from Recovering from a major etcd failure, step 4
# from here on, members start from data that differs from what clients last saw
firedrill host exec m1 -- mv /root/etcd.yaml /etc/kubernetes/manifests/etcd.yaml

step '5. verify that etcd on m1 is OK'
# from Recovering from a major etcd failure, step 5
# replaces checking docker container ls and docker logs
until_ok firedrill host exec m1 -- etcdctl --endpoints="$FIREDRILL_CLIENT_URL_m1" \
    --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/server.crt \
    --key=/etc/kubernetes/pki/etcd/server.key endpoint health

step '6. point clients at m1'
# simulates the API server on m1, which uses its local etcd member
firedrill announce m1

step '7. check that m1 is the only member'
# from Recovering from a major etcd failure, step 6.2
until_ok firedrill host exec m1 -- sh -c 'list=$(etcdctl --endpoints='"$FIREDRILL_CLIENT_URL_m1"' --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/server.crt --key=/etc/kubernetes/pki/etcd/server.key member list) && echo "$list" &&
case "$list" in *"
"*) echo "there are other members"; exit 1 ;; *", m1, "*) ;; *) exit 1 ;; esac'

step '8. add m2 to the members'
# from Recovering from a major etcd failure, step 6.2
# retried, because etcd rejects the change until the previous member has been connected for 5 s
said=$(until_ok firedrill host exec m1 -- etcdctl --endpoints="$FIREDRILL_CLIENT_URL_m1" \
    --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/server.crt \
    --key=/etc/kubernetes/pki/etcd/server.key member add m2 --learner \
    --peer-urls="$FIREDRILL_PEER_URL_m2")
printf '%s\n' "$said"
id_of_m2=$(printf '%s\n' "$said" | learn 'ID of m2' '^.*Member +([0-9a-f]+) added.*$')

step '9. remove the old data of m2'
# from Recovering from a major etcd failure, step 7.1
firedrill host exec m2 -- rm -rf /var/lib/etcd

step '10. write the manifest of m2'
# from Recovering from a major etcd failure, step 7.2
change_manifest m2 /root/etcd.yaml \
    --initial-cluster="m1=$FIREDRILL_PEER_URL_m1,m2=$FIREDRILL_PEER_URL_m2" \
    --initial-cluster-state=existing

step '11. start etcd on m2'
# from Recovering from a major etcd failure, step 7.3
firedrill host exec m2 -- mv /root/etcd.yaml /etc/kubernetes/manifests/etcd.yaml

step '12. verify that m2 has joined'
# from Recovering from a major etcd failure, step 7.4
until_ok firedrill host exec m1 -- sh -c 'list=$(etcdctl --endpoints='"$FIREDRILL_CLIENT_URL_m1"' --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/server.crt --key=/etc/kubernetes/pki/etcd/server.key member list) && echo "$list" &&
case "$list" in *", started, m2, "*) ;; *) echo "m2 has not joined yet"; exit 1 ;; esac'

step '13. promote the learner on m2'
# from etcd operations guide: runtime reconfiguration, promote a learner member
# retried, because etcd rejects the promotion until the learner has caught up with the leader
until_ok firedrill host exec m1 -- etcdctl --endpoints="$FIREDRILL_CLIENT_URL_m1" \
    --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/server.crt \
    --key=/etc/kubernetes/pki/etcd/server.key member promote "$id_of_m2"

step '14. add m3 to the members'
# from Recovering from a major etcd failure, step 8.1
# retried, because etcd rejects the change until the previous member has been connected for 5 s
said=$(until_ok firedrill host exec m1 -- etcdctl --endpoints="$FIREDRILL_CLIENT_URL_m1" \
    --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/server.crt \
    --key=/etc/kubernetes/pki/etcd/server.key member add m3 --learner \
    --peer-urls="$FIREDRILL_PEER_URL_m3")
printf '%s\n' "$said"
id_of_m3=$(printf '%s\n' "$said" | learn 'ID of m3' '^.*Member +([0-9a-f]+) added.*$')

step '15. remove the old data of m3'
# from Recovering from a major etcd failure, step 8.2, as 7.1
firedrill host exec m3 -- rm -rf /var/lib/etcd

step '16. write the manifest of m3'
# from Recovering from a major etcd failure, step 8.2, as 7.2
change_manifest m3 /root/etcd.yaml \
    --initial-cluster="m1=$FIREDRILL_PEER_URL_m1,m2=$FIREDRILL_PEER_URL_m2,m3=$FIREDRILL_PEER_URL_m3" \
    --initial-cluster-state=existing

step '17. start etcd on m3'
# from Recovering from a major etcd failure, step 8.2, as 7.3
firedrill host exec m3 -- mv /root/etcd.yaml /etc/kubernetes/manifests/etcd.yaml

step '18. verify that m3 has joined'
# from Recovering from a major etcd failure, step 8.2, as 7.4
until_ok firedrill host exec m1 -- sh -c 'list=$(etcdctl --endpoints='"$FIREDRILL_CLIENT_URL_m1"' --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/server.crt --key=/etc/kubernetes/pki/etcd/server.key member list) && echo "$list" &&
case "$list" in *", started, m3, "*) ;; *) echo "m3 has not joined yet"; exit 1 ;; esac'

step '19. promote the learner on m3'
# from etcd operations guide: runtime reconfiguration, promote a learner member
# retried, because etcd rejects the promotion until the learner has caught up with the leader
until_ok firedrill host exec m1 -- etcdctl --endpoints="$FIREDRILL_CLIENT_URL_m1" \
    --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/server.crt \
    --key=/etc/kubernetes/pki/etcd/server.key member promote "$id_of_m3"

step '20. verify that all members are listed'
# from Recovering from a major etcd failure, step 9
until_ok firedrill host exec m1 -- sh -c 'list=$(etcdctl --endpoints='"$FIREDRILL_CLIENT_URL_m1"' --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/server.crt --key=/etc/kubernetes/pki/etcd/server.key member list) && echo "$list" &&
case "$list" in *", started, m1, "*) ;; *) echo "m1 has not joined yet"; exit 1 ;; esac &&
case "$list" in *", started, m2, "*) ;; *) echo "m2 has not joined yet"; exit 1 ;; esac &&
case "$list" in *", started, m3, "*) ;; *) echo "m3 has not joined yet"; exit 1 ;; esac'

step '21. point clients at all masters'
# simulates the API servers, each of which uses its local etcd member
firedrill announce m1 m2 m3

step '22. stop etcd on m1 again'
# the document leaves --force-new-cluster in the manifest: the next restart of m1 would remove every
# other member
firedrill host exec m1 -- sh -c 'mkdir -p /root && mv /etc/kubernetes/manifests/etcd.yaml /root/etcd.yaml'

step '23. wait until etcd has stopped on m1 again'
# the next steps must verify etcd without --force-new-cluster; the other members keep serving
until_ok firedrill host exec m1 -- sh -c '! pidof etcd'

step '24. start etcd on m1 without the flag'
# this restores the manifest from before the disaster
firedrill host start m1

step '25. verify that m1 serves again'
# the procedure ends with all masters serving
until_ok firedrill host exec m1 -- etcdctl --endpoints="$FIREDRILL_CLIENT_URL_m1" \
    --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/server.crt \
    --key=/etc/kubernetes/pki/etcd/server.key endpoint health
