#!/bin/sh
# kubeadm-certificates-expired: the certificates of all members have expired; renew them on every
# node, and restart the static Pods
#
# based on Kubernetes: Certificate Management with kubeadm, manual certificate renewal
#
# Written by firedrill from the scenario's own steps, for a cluster of m1, m2, m3. Adapt it, then
# test it:
#
#     firedrill run kubeadm-certificates-expired --runbook ./FILE --allow-unsafe-runbook
#
# Substitutes for the source document's dependencies:
# - waiting a year for expiry: replaced by issuing certificates that have already expired
# - kubeadm certs renew, which copies the names from the old certificates: replaced by firedrill
#   host certify, which uses the host's names
# - waiting 20 s for the kubelet to notice a manifest change: replaced by waiting until etcd has
#   stopped
#
# Parts of the source document that this script omits:
# - renewing the Kubernetes components' certificates and copying admin.conf: only etcd's
#   certificates expire in this drill
# - renewal through the certificates API or an external CA: these are alternative methods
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

step '1. check the expiration'
# from Kubernetes: Certificate Management with kubeadm, check certificate expiration
# simulates kubeadm certs check-expiration: etcdctl fails, and prints when the member's certificate
# expired
firedrill host exec m1 -- sh -c "etcdctl --endpoints=$FIREDRILL_PEER_URL_m1 --cacert=/etc/kubernetes/pki/etcd/ca.crt --command-timeout=1s endpoint status || true"

step "2. bring the authority's key to every node"
# kubeadm reads the CA key from /etc/kubernetes/pki; in the drill, the key is in a bundle stored
# with the backups
for host in m1 m2 m3; do
    firedrill host cp "$FIREDRILL_BACKUPS/pki.bundle.tar.gz" "$host:/root/pki.bundle.tar.gz" &
    jobs="$jobs $!"
done
all_done

step '3. renew the certificates on every node'
# from Kubernetes: Certificate Management with kubeadm, manual certificate renewal
# simulates kubeadm certs renew all
for host in m1 m2 m3; do
    firedrill host certify "$host" /root/pki.bundle.tar.gz &
    jobs="$jobs $!"
done
all_done

step '4. stop etcd on every node'
# from Kubernetes: Certificate Management with kubeadm, manual certificate renewal
for host in m1 m2 m3; do
    firedrill host exec "$host" -- sh -c 'if test -e /etc/kubernetes/manifests/etcd.yaml; then mkdir -p /root && mv /etc/kubernetes/manifests/etcd.yaml /root/etcd.yaml; fi' &
    jobs="$jobs $!"
done
all_done

step '5. wait until etcd has stopped on every node'
# from Kubernetes: Certificate Management with kubeadm, manual certificate renewal
for host in m1 m2 m3; do
    until_ok firedrill host exec "$host" -- sh -c '! pidof etcd'
done

step '6. start etcd on every node'
# from Kubernetes: Certificate Management with kubeadm, manual certificate renewal
for host in m1 m2 m3; do
    firedrill host exec "$host" -- mv /root/etcd.yaml /etc/kubernetes/manifests/etcd.yaml &
    jobs="$jobs $!"
done
all_done

step '7. wait until every member is healthy'
# from Kubernetes: Certificate Management with kubeadm, manual certificate renewal
until_ok firedrill host exec m1 -- etcdctl \
    --endpoints="$FIREDRILL_CLIENT_URL_m1,$FIREDRILL_CLIENT_URL_m2,$FIREDRILL_CLIENT_URL_m3" \
    --cacert=/etc/kubernetes/pki/etcd/ca.crt \
    --cert=/etc/kubernetes/pki/etcd/healthcheck-client.crt \
    --key=/etc/kubernetes/pki/etcd/healthcheck-client.key endpoint health

step '8. restart the components'
# from Kubernetes: Certificate Management with kubeadm, manual certificate renewal
# simulates moving the other static Pods' manifests away and back
firedrill restart-components
