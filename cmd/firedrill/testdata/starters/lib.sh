# shellcheck shell=bash
# The helpers of the scripts in cases, which run the starter runbooks on a kept drill of the directory "cluster". Each case begins
# with a new cluster. Its key "age" is "old" in /tmp/snapshot.db, and "new" on the members.
set -euo pipefail
[[ -d /.firedrill ]] || { echo "run this only on the workstation of a drill" >&2; exit 1; }

all='m1 m2 m3'

fail() {
    echo "${BASH_SOURCE[-1]}:${BASH_LINENO[-2]}: $*" >&2
    exit 1
}

# at HOSTS COMMAND
at() {
    local host
    for host in $1; do
        command ssh -n -o ControlMaster=auto -o ControlPersist=60 -o ControlPath=/tmp/test-%C "root@$host" "set -e; $2" || return
    done
}

eventually() {
    local deadline=$((SECONDS + 60))
    until "$@" &>/dev/null; do
        ((SECONDS < deadline)) || fail "timed out waiting for: $*"
        sleep 0.2
    done
}

# run STATUS SCRIPT ARGUMENT... gives the script the words of $answers, and requires that exit status.
run() {
    local status=0
    output=$(tr ' ' '\n' <<<"${answers:-yes}" | bash "${@:2}" 2>&1) || status=$?
    printf '\n$ %s\n%s\n' "${*:2}" "$output"
    ((status == $1)) || fail "${*:2} exited with $status, want $1"
}

# says PATTERN... and omits PATTERN test the output of the last run.
says() { for pattern; do grep -Eq -- "$pattern" <<<"$output" || fail "the output lacks '$pattern'"; done; }
omits() { ! grep -Eq -- "$1" <<<"$output" || fail "the output has '$1'"; }

# edited SCRIPT SED_SCRIPT prints the path of a changed copy.
edited() {
    sed -E "$2" "$1" >"/tmp/edited-$1"
    ! cmp -s "$1" "/tmp/edited-$1" || fail "'$2' does not change $1"
    echo "/tmp/edited-$1"
}

# killed_before SCRIPT PATTERN prints the path of a copy that is killed when it reaches a line.
killed_before() { edited "$1" "/^ +$2/i kill -KILL \$\$"; }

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

at "$all" 'iptables -F INPUT
    systemctl kill -s KILL etcd; systemctl stop etcd
    [ -d /root/original ] || { mkdir /root/original; cp -a /etc/default/etcd /etc/etcd/pki /root/original/; }
    ! mountpoint -q /var/lib/etcd || umount /var/lib/etcd
    rm -rf /var/lib/etcd/{member,before-*,.[a-z]*} /wal/etcd /srv/* /etc/etcd/pki /etc/systemd/system/etcd.service.d /run/etcd-recovery.lock
    cp -a /root/original/etcd /etc/default/
    cp -a /root/original/pki /etc/etcd/
    chown etcd /wal
    systemctl daemon-reload'
start "$all"
eventually at m1 'etcdctl put age old'
at m1 '{ echo; seq -f "put key-%g 1" 100; echo; echo; } | etcdctl txn; etcdctl snapshot save /root/snapshot.db; etcdctl put age new' &>/dev/null
at m1 'cat /root/snapshot.db' >/tmp/snapshot.db
has_data "$all" new
