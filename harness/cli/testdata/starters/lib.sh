# shellcheck shell=bash
# The helpers of the scripts in cases, which run the starter runbooks on a kept drill of the directory "cluster". Each case begins
# with a new cluster. Its key "age" is "old" in /tmp/snapshot.db, and "new" on the members.
. ./operator.sh

all='m1 m2 m3'

# is_recovered old|new requires that data on all hosts, and that no run has left anything but old data and a closed record.
is_recovered() {
    has_data "$all" "$1"
    has_voters 3
    at "$all" '! ls -A /var/lib/etcd | grep -Ev "^(member|before-.*|\.recovery|lost\+found)$"' || fail "a run has left files"
    at "$all" '! grep -Es "^(run|phase) " /var/lib/etcd/.recovery' || fail "a record is still open"
    [[ -z $(at m1 'etcdctl get etcd-recovery') ]] || fail "the test write has left a key"
    at "$all" 'rm -rf /var/lib/etcd/before-*' # each inspection would read them
}

# save HOST FILE takes a snapshot.
save() { at "$1" 'etcdctl snapshot save /srv/saved.db &>/dev/null; cat /srv/saved.db; rm /srv/saved.db' >"$2"; }

# fill COUNT overwrites one key that often with 1 MB, or until the quota is exceeded.
fill() { at m1 "for _ in {1..$1}; do head -c 1000000 /dev/urandom | etcdctl put large &>/dev/null || break; done"; }

# has_data HOSTS old|new
has_data() {
    local host
    for host in $1; do
        eventually at "$host" 'etcdctl get age'
        [[ $(at "$host" 'etcdctl get age --print-value-only') == "$2" ]] || fail "$host lacks the $2 data"
    done
}

has_voters() { [[ $(at m1 'etcdctl member list' | awk -F ', ' '{ print $6 }' | uniq -c | xargs) == "$1 false" ]] || fail "want $1 voters"; }

stop() { at "$1" 'systemctl stop etcd'; }
start() { at "$1" 'systemctl reset-failed etcd; systemctl start --no-block etcd'; }
lose() { at "$1" 'systemctl kill -s KILL etcd; systemctl stop etcd; rm -rf /var/lib/etcd/member /wal/etcd'; }
cut_off() { at "$1" 'iptables -A INPUT -p tcp --syn --dport 22 -j REJECT'; }

lose_quorum() {
    lose 'm2 m3'
    eventually at m1 'curl -s localhost:2379/metrics | grep "^etcd_server_has_leader 0"'
}

# state prints etcd's process and revision, and the hosts' files. It leaves out what any login or a running etcd changes.
state() {
    # shellcheck disable=SC2016 # the hosts expand it
    at "$all" 'systemctl show --property MainPID etcd
        curl -s localhost:2379/metrics | grep ^etcd_debugging_mvcc_current_revision || find /var/lib/etcd /wal -type f -exec cksum {} +
        find /etc /home /opt /root /srv /tmp /usr/local /var/lib /var/tmp /wal /run/lock -path /var/lib/systemd -prune -o \
            \( -path "/var/lib/etcd/member/*" -o -path "/wal/*" \) -printf "%p %m %u\n" -o -printf "%p %m %u %s %T@\n" | sort'
}

# changes_nothing COMMAND...
changes_nothing() {
    state >/tmp/state
    "$@"
    state | diff /tmp/state - || fail "the hosts have changed"
}

for host in $all; do eventually at "$host" true; done # the drill may have just restarted it
rm -rf /tmp/copy.* /tmp/etcd-recovery.* /tmp/hooks
at "$all" 'iptables -F INPUT
    systemctl kill -s KILL etcd; systemctl stop etcd
    [ -d /root/original ] || { mkdir /root/original; cp -a /etc/default/etcd /etc/etcd/pki /root/original/; }
    ! mountpoint -q /var/lib/etcd || umount /var/lib/etcd
    rm -rf /var/lib/etcd/{member,proxy,before-*,.[a-z]*} /wal/etcd /srv/{*,.etcd-*} /etc/etcd/pki /etc/systemd/system/etcd.service.d
    cp -a /root/original/etcd /etc/default/
    cp -a /root/original/pki /etc/etcd/
    chown etcd /wal
    systemctl daemon-reload'
start "$all"
eventually at m1 'etcdctl put age old'
at m1 '{ echo; seq -f "put key-%g 1" 100; echo; echo; } | etcdctl txn; etcdctl snapshot save /root/snapshot.db; etcdctl put age new' &>/dev/null
at m1 'cat /root/snapshot.db' >/tmp/snapshot.db
has_data "$all" new
