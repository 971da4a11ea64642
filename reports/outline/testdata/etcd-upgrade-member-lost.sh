#!/bin/sh
# etcd-upgrade-member-lost: one of three hosts lost during a rolling upgrade; replace its member,
# and finish the upgrade
#
# based on etcd upgrade guide, upgrade procedure
#
# Written by firedrill from the scenario's own steps, for a cluster of m1, m2, m3. Adapt it, then
# test it:
#
#     firedrill run etcd-upgrade-member-lost --runbook ./FILE --allow-unsafe-runbook
#
# Parts of the source document that this script omits:
# - step 2, the snapshot before the upgrade: nothing is rolled back here
#
# Exit status 77: the procedure does not apply, and nothing was changed.
#
# shellcheck disable=SC2016,SC2154 # quoted text is expanded on the hosts; firedrill sets the addresses
set -eu

patience=${PATIENCE:-120} # timeout of each wait, in seconds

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

# url PEER|CLIENT HOST: prints the peer or client URL of a host's etcd.
url() { eval "echo \"\$FIREDRILL_$1_URL_$(echo "$2" | tr - _)\""; }

# learn WHAT PATTERN: prints the pattern's group from the first matching line of standard input.
learn() {
    found=$(sed -nE "s/$2/\\1/p" | sed 1q)
    [ -n "$found" ] || { echo "no $1 found in the output" >&2; exit 1; }
    echo "$found"
}

step '1. check that the other members are healthy'
# from etcd operations guide: runtime reconfiguration, replace a failed machine
# without a quorum, members cannot be removed or added, and a restore is required
# if this step fails, the procedure does not apply and stops
firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1,$FIREDRILL_CLIENT_URL_m2" endpoint health || refuse

step '2. find the member on m3'
# from etcd operations guide: runtime reconfiguration, remove a member
said=$(firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1,$FIREDRILL_CLIENT_URL_m2" member list)
printf '%s\n' "$said"
id_of_the_lost_m3=$(printf '%s\n' "$said" | learn 'ID of the lost m3' '^([0-9a-f]+), [0-9A-Z_a-z]+, m3, .*$')

step '3. remove the lost member'
# from etcd operations guide: runtime reconfiguration, remove a member
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1,$FIREDRILL_CLIENT_URL_m2" member remove "$id_of_the_lost_m3"

step '4. order a new host'
# from etcd upgrade guide, upgrade requirements
# host m3 and its disk were destroyed; the new host reuses its name
firedrill host new m3

step '5. add the new member'
# from etcd operations guide: runtime reconfiguration, add a new member
# retried, because etcd rejects the change until all members have been connected for 5 s
said=$(until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1,$FIREDRILL_CLIENT_URL_m2" member add m3 --learner \
    --peer-urls="$FIREDRILL_PEER_URL_m3")
printf '%s\n' "$said"
id_of_the_new_m3=$(printf '%s\n' "$said" | learn 'ID of the new m3' '^.*Member +([0-9a-f]+) added.*$')

step '6. start etcd on m3'
# from etcd operations guide: runtime reconfiguration, add a new member
firedrill host start m3 \
    --initial-cluster="m1=$FIREDRILL_PEER_URL_m1,m2=$FIREDRILL_PEER_URL_m2,m3=$FIREDRILL_PEER_URL_m3" \
    --initial-cluster-state=existing

step '7. promote the learner on m3'
# from etcd operations guide: runtime reconfiguration, promote a learner member
# retried, because etcd rejects the promotion until the learner has caught up with the leader
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1,$FIREDRILL_CLIENT_URL_m2" member promote "$id_of_the_new_m3"

step '8. wait until every member is healthy'
# from etcd operations guide: runtime reconfiguration, replace a failed machine
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1,$FIREDRILL_CLIENT_URL_m2,$FIREDRILL_CLIENT_URL_m3" endpoint health

step '9. point clients at all members'
# the new member uses the old address, so clients reconnect
firedrill announce m1 m2 m3

step '10. stop etcd on m2'
# from etcd upgrade guide, step 3
firedrill host exec m2 -- sh -c 'if test -e /etc/kubernetes/manifests/etcd.yaml; then mkdir -p /root && mv /etc/kubernetes/manifests/etcd.yaml /root/etcd.yaml; fi'

step '11. wait until etcd has stopped on m2'
# the etcd binary is replaced next
until_ok firedrill host exec m2 -- sh -c '! pidof etcd'

step '12. install the other etcd on m2'
# from etcd upgrade guide, step 4
firedrill host exec m2 -- sh -c 'cp /opt/etcd-new/* /usr/local/bin/ && etcd --version'

step '13. start etcd on m2 with the same configuration'
# from etcd upgrade guide, step 4
firedrill host exec m2 -- mv /root/etcd.yaml /etc/kubernetes/manifests/etcd.yaml

step '14. wait until every member is healthy with the other etcd on m2'
# from etcd upgrade guide, step 4
until_ok firedrill host exec m2 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1,$FIREDRILL_CLIENT_URL_m2,$FIREDRILL_CLIENT_URL_m3" endpoint health

step '15. stop etcd on m3'
# from etcd upgrade guide, step 3
firedrill host exec m3 -- sh -c 'if test -e /etc/kubernetes/manifests/etcd.yaml; then mkdir -p /root && mv /etc/kubernetes/manifests/etcd.yaml /root/etcd.yaml; fi'

step '16. wait until etcd has stopped on m3'
# the etcd binary is replaced next
until_ok firedrill host exec m3 -- sh -c '! pidof etcd'

step '17. install the other etcd on m3'
# from etcd upgrade guide, step 4
firedrill host exec m3 -- sh -c 'cp /opt/etcd-new/* /usr/local/bin/ && etcd --version'

step '18. start etcd on m3 with the same configuration'
# from etcd upgrade guide, step 4
firedrill host exec m3 -- mv /root/etcd.yaml /etc/kubernetes/manifests/etcd.yaml

step '19. wait until every member is healthy with the other etcd on m3'
# from etcd upgrade guide, step 4
until_ok firedrill host exec m3 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1,$FIREDRILL_CLIENT_URL_m2,$FIREDRILL_CLIENT_URL_m3" endpoint health

step '20. check that the cluster is upgraded'
# from etcd upgrade guide, step 5
for host in m1 m2 m3; do
    until_ok firedrill host exec "$host" -- sh -c 'set -- $(/opt/etcd-new/etcd --version) && minor=${3%.*}
answer=$(wget -qO- '"$(url CLIENT "$host")"'/version) && echo "$answer"
case "$answer" in *'\''"etcdcluster":"'\''"$minor."*) ;; *) echo "the cluster is not at $minor yet"; exit 1 ;; esac'
done
