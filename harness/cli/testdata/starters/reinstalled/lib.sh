# shellcheck shell=bash
# Additions to lib.sh for the cases in this directory. Each begins with a backup job that writes to /srv, which only m1 shares.
. ./lib.sh

# backup HOSTS runs the job, and gives m1 a copy of the archives. The names have whole seconds, so it waits for the next.
backup() {
    local began
    began=$(date +%s)
    until (($(date +%s) > began)); do sleep 0.1; done
    at "$1" 'systemctl start etcd-backup'
    [[ $1 == m1 ]] || at "${1/m1/}" 'tar -cC /srv .; rm /srv/etcd-*' | ssh root@m1 'tar -xiC /srv'
}

# newest HOST prints the path of its last archive on m1.
newest() { at m1 "ls /srv/*-$1.tar.age | tail -n 1"; }

# reinstall HOSTS leaves the programs, etcd's user and the disks.
reinstall() {
    lose "$1"
    at "$1" 'systemctl disable --quiet --now etcd etcd-backup.timer
        rm -rf /etc/etcd /etc/default/etcd /etc/etcd-backup.conf /opt/etcd-backup /etc/systemd/system/etcd-backup.* /var/lib/etcd/.recovery
        systemctl daemon-reload'
}

# start_package HOSTS DATA_DIR starts an etcd with its defaults, as Debian's package does.
start_package() { at "$1" "echo ETCD_DATA_DIR=$2 >/etc/default/etcd; systemctl enable --quiet --now etcd"; }

is_untouched() { at "$1" '! ls -d /etc/etcd /var/lib/etcd/proxy /run/etcd-recovery-* 2>/dev/null | grep .' || fail "$1 has got files"; }

put_job_back() {
    set +e
    end_operators
    at "$all" 'tar -xPf /root/job.tar; mkdir -p /etc/etcd; rm -rf /var/lib/etcd/default; systemctl daemon-reload; systemctl enable --quiet etcd'
}

at "$all" "echo destination=/srv require_mount=no public_keys=$(age-keygen -y ~/etcd-backup.key) >/etc/etcd-backup.conf
    systemctl stop etcd-backup.timer; rm -f /srv/etcd-* /etc/default/.etcd.before-*
    tar -cPf /root/job.tar /opt/etcd-backup /etc/etcd-backup.conf /etc/systemd/system/etcd-backup.{service,timer}"
trap put_job_back EXIT
