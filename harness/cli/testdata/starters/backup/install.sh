#!/bin/bash
# install-backup.sh replaces no working job by a broken one. The test has put the cluster's directory into /tmp.
. ./lib.sh

dir=$(dirname "$(copied install-backup.sh)")
public_key=$(age-keygen -y ~/etcd-backup.key)

# install STATUS SETTINGS [OPTION...]
install() {
    printf '%s\r\n' destination=/srv/store require_mount=no "public_keys=$public_key" "$2" >"$dir/backup.conf"
    run "$1" "$dir/install-backup.sh" "${@:3}" /tmp/cluster
    at "$all" '! ls -d /run/etcd-recovery-* /run/systemd/system/etcd-backup-* /srv/store/.*.test 2>/dev/null | grep .' || fail "the test has left files"
}
installed() { at "$all" 'cksum /opt/etcd-backup/* /etc/etcd-backup.conf /var/lib/etcd-backup.*; ls -A /srv/store 2>&1 || true'; }

# refuses PATTERN SETTINGS
refuses() {
    installed >/tmp/installed
    install 1 "$2"
    says "$1" "No host's job or settings were changed"
    installed | diff /tmp/installed - || fail "a failed test has changed the hosts"
}

at "$all" 'systemctl disable --quiet --now etcd-backup.timer; rm -r /opt/etcd-backup /etc/etcd-backup.conf /etc/systemd/system/etcd-backup.*
    mkdir /srv/store'
install 0 '' --age-identity <(cat ~/etcd-backup.key)
says 'm3: the private key opens it' 'm3: the job is scheduled, and has saved /srv/store/etcd-.*-m3.tar.age'
at "$all" 'systemctl is-enabled etcd-backup.timer; systemctl is-active etcd-backup.timer; test -e /var/lib/etcd-backup.succeeded'

refuses 'does not open the test backup of m1' "public_keys=$(age-keygen 2>/dev/null | age-keygen -y)"
omits m2:
at 'm1 m2' 'mkdir /srv/other'
refuses 'm3: /srv/other is missing' destination=/srv/other
