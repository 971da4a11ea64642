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

# attempt SCRIPT ARGUMENT... gives the script the words of $answers, and sets status and output.
attempt() {
    status=0
    tr ' ' '\n' <<<"${answers:-yes}" >/tmp/answers
    bash "$@" </tmp/answers &>/tmp/output || status=$?
    output=$(</tmp/output)
    printf '\n$ %s\n%s\n' "$*" "$output"
}

# run STATUS SCRIPT ARGUMENT... requires that exit status.
run() {
    attempt "${@:2}"
    ((status == $1)) || fail "${*:2} exited with $status, want $1"
}

# says PATTERN... and omits PATTERN test the output of the last run.
says() { for pattern; do grep -Eq -- "$pattern" <<<"$output" || fail "the output lacks '$pattern'"; done; }
omits() { ! grep -Eq -- "$1" <<<"$output" || fail "the output has '$1'"; }

# copied SCRIPT prints the path of a copy that has its own library and facts.
copied() {
    local copy
    copy=$(mktemp -d /tmp/copy.XXXXXX)
    cp -r "$1" facts.bash lib "$copy/"
    echo "$copy/$1"
}

# edited SCRIPT SED_SCRIPT prints the path of a copy in which the script, its facts and its library are edited.
edited() {
    local copy before
    copy=$(copied "$1")
    before=$(find "${copy%/*}" -type f -exec cksum {} + | sort)
    find "${copy%/*}" -type f -exec sed -Ei "$2" {} +
    [[ $(find "${copy%/*}" -type f -exec cksum {} + | sort) != "$before" ]] || fail "'$2' does not change $1"
    echo "$copy"
}

# with_facts SCRIPT TEXT prints the path of a copy with more settings.
with_facts() {
    local copy
    copy=$(copied "$1")
    echo "$2" >>"${copy%/*}/facts.bash"
    echo "$copy"
}

# killed_before SCRIPT PATTERN and paused_before print the path of a copy that stops at a line. A paused one goes on at a reply.
killed_before() { edited "$1" "/^ +$2/i kill -KILL \$\$"; }
paused_before() { edited "$1" "/^ +$2/i echo paused; read -r <&3"; }

# begin OPERATOR SCRIPT ARGUMENT... starts a script in a process group of its own. It reads its answers from reply.
declare -A process=() keyboard=()
begin() {
    local descriptor
    rm -f "/tmp/$1.in" "/tmp/$1.out"
    mkfifo "/tmp/$1.in"
    exec {descriptor}<>"/tmp/$1.in"
    set -m
    bash "${@:2}" <&"$descriptor" &>"/tmp/$1.out" &
    set +m
    process[$1]=$! keyboard[$1]=$descriptor
}
reply() { printf '%s\n' "${@:2}" >&"${keyboard[$1]}"; }
reaches() { eventually grep -Eq -- "$2" "/tmp/$1.out"; }

# ends OPERATOR sets status and output.
ends() {
    status=0
    wait "${process[$1]}" || status=$?
    unset 'process[$1]'
    output=$(<"/tmp/$1.out")
    printf '\n$ operator %s\n%s\n' "$1" "$output"
}

end_operators() {
    local operator
    for operator in "${!process[@]}"; do
        kill -KILL -- "-${process[$operator]}" || true
        ends "$operator"
    done
}
trap end_operators EXIT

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
