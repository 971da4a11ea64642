#!/bin/sh
# etcd-new-addresses: every host has a new address; reissue certificates, force a new cluster from
# the most up-to-date member, add the others
#
# based on etcd operations guide: runtime reconfiguration, restart cluster from majority failure
#
# Written by firedrill from the scenario's own steps, for a cluster of m1, m2, m3. Adapt it, then
# test it:
#
#     firedrill run etcd-new-addresses --runbook ./FILE --allow-unsafe-runbook
#
# Substitutes for the source document's dependencies:
# - the CA that issues certificates for the new addresses: replaced by a CA key bundle stored with
#   the backups
#
# Parts of the source document that this script omits:
# - the snapshot restore in the linked disaster recovery guide: the disks are intact, and restoring
#   a backup would lose writes
#
# shellcheck disable=SC2016,SC2154 # quoted text is expanded on the hosts; firedrill sets the addresses
set -eu

patience=${PATIENCE:-90} # timeout of each wait, in seconds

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

step '1. fetch the bundle of certificates to every host'
# the bundle contains the cluster's CA key
for host in m1 m2 m3; do
    firedrill host cp "$FIREDRILL_BACKUPS/pki.bundle.tar.gz" "$host:/root/pki.bundle.tar.gz" &
    jobs="$jobs $!"
done
all_done

step '2. stop etcd on every host'
# from etcd operations guide: runtime reconfiguration, restart cluster from majority failure
for host in m1 m2 m3; do
    firedrill host exec "$host" -- sh -c 'if test -e /etc/kubernetes/manifests/etcd.yaml; then mkdir -p /root && mv /etc/kubernetes/manifests/etcd.yaml /root/etcd.yaml; fi' &
    jobs="$jobs $!"
done
all_done

step '3. wait until etcd has stopped on every host'
# from etcd operations guide: runtime reconfiguration, restart cluster from majority failure
for host in m1 m2 m3; do
    until_ok firedrill host exec "$host" -- sh -c '! pidof etcd'
done

step '4. read the revision on m3'
# after a clean stop, the database has every write that the member applied
said=$(firedrill host exec m3 -- etcdutl snapshot status /var/lib/etcd/member/snap/db \
    --write-out=json)
printf '%s\n' "$said"
newest_revision=$(printf '%s\n' "$said" | learn 'newest revision' '^.*"revision":([0-9]+).*$')

step '5. verify that no host has a newer revision'
# the guide does not say which member to rebuild from, and using a stale member would lose writes
for host in m1 m2 m3; do
    firedrill host exec "$host" -- sh -c 'status=$(etcdutl snapshot status /var/lib/etcd/member/snap/db --write-out=json) && echo "$status" && revision=${status#*'\''"revision":'\''} &&
if test "${revision%%,*}" -gt '"$newest_revision"'; then echo "this host has newer data"; exit 1; fi' &
    jobs="$jobs $!"
done
all_done

step '6. make certificates for the new addresses'
# peers and clients reject a certificate that lacks the member's address
for host in m1 m2 m3; do
    firedrill host certify "$host" /root/pki.bundle.tar.gz &
    jobs="$jobs $!"
done
all_done

step '7. force a new cluster on m3'
# from etcd operations guide: runtime reconfiguration, restart cluster from majority failure
# from here on, members start from data that differs from what clients last saw
firedrill host start m3 --listen-peer-urls="$FIREDRILL_PEER_URL_m3" \
    --initial-advertise-peer-urls="$FIREDRILL_PEER_URL_m3" \
    --listen-client-urls="$FIREDRILL_CLIENT_URL_m3" \
    --advertise-client-urls="$FIREDRILL_CLIENT_URL_m3" \
    --initial-cluster="m3=$FIREDRILL_PEER_URL_m3" --force-new-cluster=true

step '8. wait until m3 serves'
# from etcd operations guide: runtime reconfiguration, restart cluster from majority failure
until_ok firedrill host exec m3 -- etcdctl --endpoints="$FIREDRILL_CLIENT_URL_m3" \
    --cacert=/etc/etcd/pki/ca.crt --cert=/etc/etcd/pki/root.crt \
    --key=/etc/etcd/pki/root.key endpoint health

step '9. find the member on m3'
# from etcd operations guide: runtime reconfiguration, update advertise peer URLs
said=$(firedrill host exec m3 -- etcdctl --endpoints="$FIREDRILL_CLIENT_URL_m3" \
    --cacert=/etc/etcd/pki/ca.crt --cert=/etc/etcd/pki/root.crt \
    --key=/etc/etcd/pki/root.key member list)
printf '%s\n' "$said"
id_of_m3=$(printf '%s\n' "$said" | learn 'ID of m3' '^([0-9a-f]+), [0-9A-Z_a-z]+, m3, .*$')

step '10. update the peer URL of m3'
# from etcd operations guide: runtime reconfiguration, update advertise peer URLs
firedrill host exec m3 -- etcdctl --endpoints="$FIREDRILL_CLIENT_URL_m3" \
    --cacert=/etc/etcd/pki/ca.crt --cert=/etc/etcd/pki/root.crt \
    --key=/etc/etcd/pki/root.key member update "$id_of_m3" --peer-urls="$FIREDRILL_PEER_URL_m3"

step '11. stop etcd on m3'
# from etcd operations guide: runtime reconfiguration, update advertise peer URLs
firedrill host exec m3 -- sh -c 'if test -e /etc/kubernetes/manifests/etcd.yaml; then mkdir -p /root && mv /etc/kubernetes/manifests/etcd.yaml /root/etcd.yaml; fi'

step '12. wait until etcd has stopped on m3'
# from etcd operations guide: runtime reconfiguration, update advertise peer URLs
until_ok firedrill host exec m3 -- sh -c '! pidof etcd'

step '13. start etcd on m3 without the flag'
# from etcd operations guide: runtime reconfiguration, update advertise peer URLs
firedrill host start m3 --listen-peer-urls="$FIREDRILL_PEER_URL_m3" \
    --initial-advertise-peer-urls="$FIREDRILL_PEER_URL_m3" \
    --listen-client-urls="$FIREDRILL_CLIENT_URL_m3" \
    --advertise-client-urls="$FIREDRILL_CLIENT_URL_m3" \
    --initial-cluster="m3=$FIREDRILL_PEER_URL_m3"

step '14. wait until m3 serves again'
# from etcd operations guide: runtime reconfiguration, update advertise peer URLs
until_ok firedrill host exec m3 -- etcdctl --endpoints="$FIREDRILL_CLIENT_URL_m3" \
    --cacert=/etc/etcd/pki/ca.crt --cert=/etc/etcd/pki/root.crt \
    --key=/etc/etcd/pki/root.key endpoint health

step '15. move the data of the other hosts aside'
# a new member must start with an empty data directory
for host in m1 m2; do
    firedrill host exec "$host" -- sh -c 'if test -e /var/lib/etcd; then mv /var/lib/etcd "$(mktemp -d -p /var/lib etcd-old-XXXXXX)"; fi' &
    jobs="$jobs $!"
done
all_done

step '16. add m1 to the members'
# from etcd operations guide: runtime reconfiguration, add a new member
# retried, because etcd rejects the change until all members have been connected for 5 s
said=$(until_ok firedrill host exec m3 -- etcdctl --endpoints="$FIREDRILL_CLIENT_URL_m3" \
    --cacert=/etc/etcd/pki/ca.crt --cert=/etc/etcd/pki/root.crt \
    --key=/etc/etcd/pki/root.key member add m1 --learner --peer-urls="$FIREDRILL_PEER_URL_m1")
printf '%s\n' "$said"
id_of_m1=$(printf '%s\n' "$said" | learn 'ID of m1' '^.*Member +([0-9a-f]+) added.*$')

step '17. start etcd on m1'
# from etcd operations guide: runtime reconfiguration, add a new member
firedrill host start m1 --initial-cluster="m3=$FIREDRILL_PEER_URL_m3,m1=$FIREDRILL_PEER_URL_m1" \
    --initial-cluster-state=existing --listen-peer-urls="$FIREDRILL_PEER_URL_m1" \
    --initial-advertise-peer-urls="$FIREDRILL_PEER_URL_m1" \
    --listen-client-urls="$FIREDRILL_CLIENT_URL_m1" \
    --advertise-client-urls="$FIREDRILL_CLIENT_URL_m1"

step '18. verify that m1 has joined'
# from etcd operations guide: runtime reconfiguration, add a new member
until_ok firedrill host exec m3 -- sh -c 'list=$(etcdctl --endpoints='"$FIREDRILL_CLIENT_URL_m3"' --cacert=/etc/etcd/pki/ca.crt --cert=/etc/etcd/pki/root.crt --key=/etc/etcd/pki/root.key member list) && echo "$list" &&
case "$list" in *", started, m1, "*) ;; *) echo "m1 has not joined yet"; exit 1 ;; esac'

step '19. promote the learner on m1'
# from etcd operations guide: runtime reconfiguration, promote a learner member
# retried, because etcd rejects the promotion until the learner has caught up with the leader
until_ok firedrill host exec m3 -- etcdctl --endpoints="$FIREDRILL_CLIENT_URL_m3" \
    --cacert=/etc/etcd/pki/ca.crt --cert=/etc/etcd/pki/root.crt \
    --key=/etc/etcd/pki/root.key member promote "$id_of_m1"

step '20. add m2 to the members'
# from etcd operations guide: runtime reconfiguration, add a new member
# retried, because etcd rejects the change until all members have been connected for 5 s
said=$(until_ok firedrill host exec m3 -- etcdctl --endpoints="$FIREDRILL_CLIENT_URL_m3" \
    --cacert=/etc/etcd/pki/ca.crt --cert=/etc/etcd/pki/root.crt \
    --key=/etc/etcd/pki/root.key member add m2 --learner --peer-urls="$FIREDRILL_PEER_URL_m2")
printf '%s\n' "$said"
id_of_m2=$(printf '%s\n' "$said" | learn 'ID of m2' '^.*Member +([0-9a-f]+) added.*$')

step '21. start etcd on m2'
# from etcd operations guide: runtime reconfiguration, add a new member
firedrill host start m2 \
    --initial-cluster="m3=$FIREDRILL_PEER_URL_m3,m1=$FIREDRILL_PEER_URL_m1,m2=$FIREDRILL_PEER_URL_m2" \
    --initial-cluster-state=existing --listen-peer-urls="$FIREDRILL_PEER_URL_m2" \
    --initial-advertise-peer-urls="$FIREDRILL_PEER_URL_m2" \
    --listen-client-urls="$FIREDRILL_CLIENT_URL_m2" \
    --advertise-client-urls="$FIREDRILL_CLIENT_URL_m2"

step '22. verify that m2 has joined'
# from etcd operations guide: runtime reconfiguration, add a new member
until_ok firedrill host exec m3 -- sh -c 'list=$(etcdctl --endpoints='"$FIREDRILL_CLIENT_URL_m3"' --cacert=/etc/etcd/pki/ca.crt --cert=/etc/etcd/pki/root.crt --key=/etc/etcd/pki/root.key member list) && echo "$list" &&
case "$list" in *", started, m2, "*) ;; *) echo "m2 has not joined yet"; exit 1 ;; esac'

step '23. promote the learner on m2'
# from etcd operations guide: runtime reconfiguration, promote a learner member
# retried, because etcd rejects the promotion until the learner has caught up with the leader
until_ok firedrill host exec m3 -- etcdctl --endpoints="$FIREDRILL_CLIENT_URL_m3" \
    --cacert=/etc/etcd/pki/ca.crt --cert=/etc/etcd/pki/root.crt \
    --key=/etc/etcd/pki/root.key member promote "$id_of_m2"

step '24. wait until every member is healthy'
# from etcd operations guide: runtime reconfiguration, restart cluster from majority failure
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1,$FIREDRILL_CLIENT_URL_m2,$FIREDRILL_CLIENT_URL_m3" \
    --cacert=/etc/etcd/pki/ca.crt --cert=/etc/etcd/pki/root.crt \
    --key=/etc/etcd/pki/root.key endpoint health

step '25. point clients at the new addresses'
# clients know only the old addresses
firedrill announce m1 m2 m3
