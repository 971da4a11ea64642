#!/bin/sh
# etcd-downgrade: a completed rolling upgrade must be undone; downgrade the cluster to the old
# version
#
# based on etcd downgrade guide, downgrade procedure
#
# Written by firedrill from the scenario's own steps, for a cluster of m1, m2, m3. Adapt it, then
# test it:
#
#     firedrill run etcd-downgrade --runbook ./FILE --allow-unsafe-runbook
#
# Parts of the source document that this script omits:
# - step 2, taking the snapshot from the leader: it is taken from the first member
# - step 5, downgrading the leader last: members are downgraded in name order, which can cause extra
#   leader elections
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

step '1. check that every member is healthy'
# from etcd downgrade guide, step 1
# if this step fails, the procedure does not apply and stops
firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1,$FIREDRILL_CLIENT_URL_m2,$FIREDRILL_CLIENT_URL_m3" endpoint health || refuse

step '2. check that the cluster runs the new version'
# from etcd downgrade guide, step 1
for host in m1 m2 m3; do
    until_ok firedrill host exec "$host" -- sh -c 'set -- $(/opt/etcd-new/etcd --version) && minor=${3%.*}
answer=$(wget -qO- '"$(url CLIENT "$host")"'/version) && echo "$answer"
case "$answer" in *'\''"etcdcluster":"'\''"$minor."*) ;; *) echo "the cluster is not at $minor yet"; exit 1 ;; esac'
done

step '3. save a snapshot'
# from etcd downgrade guide, step 2
firedrill host exec m1 -- sh -c "set -- \$(/opt/etcd-old/etcd --version) && minor=\${3%.*} && etcdctl --endpoints=$FIREDRILL_CLIENT_URL_m1 snapshot save /root/before-downgrade.db"

step '4. validate the target version'
# from etcd downgrade guide, step 3
firedrill host exec m1 -- sh -c "set -- \$(/opt/etcd-old/etcd --version) && minor=\${3%.*} && etcdctl --endpoints=$FIREDRILL_CLIENT_URL_m1 downgrade validate \$minor"

step '5. enable the downgrade'
# from etcd downgrade guide, step 4
firedrill host exec m1 -- sh -c "set -- \$(/opt/etcd-old/etcd --version) && minor=\${3%.*} && etcdctl --endpoints=$FIREDRILL_CLIENT_URL_m1 downgrade enable \$minor"

step '6. wait until the data have the old storage version'
# from etcd downgrade guide, step 4
# the old etcd version cannot start from the new version's data
for host in m1 m2 m3; do
    until_ok firedrill host exec "$host" -- sh -c 'set -- $(/opt/etcd-old/etcd --version) && minor=${3%.*}
answer=$(wget -qO- '"$(url CLIENT "$host")"'/version) && echo "$answer"
case "$answer" in *'\''"storage":"'\''"$minor."*) ;; *) echo "the data are not at $minor yet"; exit 1 ;; esac'
done

step '7. stop etcd on m1'
# from etcd downgrade guide, step 5
firedrill host exec m1 -- sh -c 'if test -e /etc/kubernetes/manifests/etcd.yaml; then mkdir -p /root && mv /etc/kubernetes/manifests/etcd.yaml /root/etcd.yaml; fi'

step '8. wait until etcd has stopped on m1'
# the etcd binary is replaced next
until_ok firedrill host exec m1 -- sh -c '! pidof etcd'

step '9. install the other etcd on m1'
# from etcd downgrade guide, step 6
firedrill host exec m1 -- sh -c 'cp /opt/etcd-old/* /usr/local/bin/ && etcd --version'

step '10. start etcd on m1 with the same configuration'
# from etcd downgrade guide, step 6
firedrill host exec m1 -- mv /root/etcd.yaml /etc/kubernetes/manifests/etcd.yaml

step '11. wait until every member is healthy with the other etcd on m1'
# from etcd downgrade guide, step 6
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1,$FIREDRILL_CLIENT_URL_m2,$FIREDRILL_CLIENT_URL_m3" endpoint health

step '12. stop etcd on m2'
# from etcd downgrade guide, step 5
firedrill host exec m2 -- sh -c 'if test -e /etc/kubernetes/manifests/etcd.yaml; then mkdir -p /root && mv /etc/kubernetes/manifests/etcd.yaml /root/etcd.yaml; fi'

step '13. wait until etcd has stopped on m2'
# the etcd binary is replaced next
until_ok firedrill host exec m2 -- sh -c '! pidof etcd'

step '14. install the other etcd on m2'
# from etcd downgrade guide, step 6
firedrill host exec m2 -- sh -c 'cp /opt/etcd-old/* /usr/local/bin/ && etcd --version'

step '15. start etcd on m2 with the same configuration'
# from etcd downgrade guide, step 6
firedrill host exec m2 -- mv /root/etcd.yaml /etc/kubernetes/manifests/etcd.yaml

step '16. wait until every member is healthy with the other etcd on m2'
# from etcd downgrade guide, step 6
until_ok firedrill host exec m2 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1,$FIREDRILL_CLIENT_URL_m2,$FIREDRILL_CLIENT_URL_m3" endpoint health

step '17. stop etcd on m3'
# from etcd downgrade guide, step 5
firedrill host exec m3 -- sh -c 'if test -e /etc/kubernetes/manifests/etcd.yaml; then mkdir -p /root && mv /etc/kubernetes/manifests/etcd.yaml /root/etcd.yaml; fi'

step '18. wait until etcd has stopped on m3'
# the etcd binary is replaced next
until_ok firedrill host exec m3 -- sh -c '! pidof etcd'

step '19. install the other etcd on m3'
# from etcd downgrade guide, step 6
firedrill host exec m3 -- sh -c 'cp /opt/etcd-old/* /usr/local/bin/ && etcd --version'

step '20. start etcd on m3 with the same configuration'
# from etcd downgrade guide, step 6
firedrill host exec m3 -- mv /root/etcd.yaml /etc/kubernetes/manifests/etcd.yaml

step '21. wait until every member is healthy with the other etcd on m3'
# from etcd downgrade guide, step 6
until_ok firedrill host exec m3 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1,$FIREDRILL_CLIENT_URL_m2,$FIREDRILL_CLIENT_URL_m3" endpoint health

step '22. check that the cluster runs the old version'
# from etcd downgrade guide, step 7
for host in m1 m2 m3; do
    until_ok firedrill host exec "$host" -- sh -c 'set -- $(/opt/etcd-old/etcd --version) && minor=${3%.*}
answer=$(wget -qO- '"$(url CLIENT "$host")"'/version) && echo "$answer"
case "$answer" in *'\''"etcdcluster":"'\''"$minor."*) ;; *) echo "the cluster is not at $minor yet"; exit 1 ;; esac'
done
