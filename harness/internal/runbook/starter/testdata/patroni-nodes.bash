# shellcheck shell=bash disable=SC2034,SC2154,SC2317 # it follows the functions of a script, which call these
# Imitates etcd and the nodes c, p and q of the cluster /db/shop. The nodes' steps run here, in a directory for each host.

exec 3</dev/null
prepare_jobs
verified=(a) timeout=0
mkdir -p etcd/members
login[c,works]=yes login[p,works]=yes login[q,works]=yes

as_root() {
    sed "s#/srv/pg#$PWD/$1/pg#g; s#/etc/systemd/system#$PWD/$1#g; s#/run/etcd-recovery#$PWD/$1/&#g; s#/proc/#$PWD/$1/proc/#g" |
        root=$PWD node_host=$1 "${@:2}" >"$1.out" 2>"$1.errors"
}

# A node that starts writes its key. If its leader has no key, it forgets whom it has followed.
systemctl() {
    local own=$root/$node_host
    case $* in
        *LoadState*) echo "LoadState=$(cat "$own/load-state" 2>/dev/null || echo loaded)" ;;
        *ActiveState*) echo "ActiveState=$(cat "$own/active-state")" ;;
        *ExecStart*) echo "ExecStart={ path=$(cat "$own/program" 2>/dev/null || echo /usr/bin/patroni) ; }" ;;
        stop*) echo inactive >"$own/active-state" && rm -f "$own/pg/postmaster.pid" ;;
        start*)
            echo active >"$own/active-state"
            [[ ! -f $own/member ]] || cp "$own/member" "$root/etcd/members/$node_host"
            [[ ! -d $own/pg ]] || { : >"$own/pg/postgresql.conf" && touch "$own/pg/"{standby.signal,postmaster.pid}; }
            ;;
    esac
}

# The file "pythons" of a host has the pattern of the only programs that it can run. The probe starts no Python, to save time.
runuser() {
    if [[ $4 == cat ]]; then "${@:4}"; return; fi
    [[ ! -f $root/$node_host/pythons ]] || grep -qf "$root/$node_host/pythons" <<<"$4" || return 127
    if [[ $8 == *'print("works")' ]]; then echo works; else "$real_python" "${@:5}"; fi
}
sync() { :; }
export -f systemctl runuser sync

run_on_hosts() {
    local file
    failed_hosts=()
    if [[ $* == */config ]]; then
        cat etcd/config >a.out 2>/dev/null || true
        return
    fi
    for file in etcd/members/*; do
        [[ ! -f $file ]] || printf '/db/shop/%s\n%s\n' "${file#etcd/}" "$(<"$file")"
    done >a.out
}

change_keys() {
    echo "$*"
    if [[ $1 == del ]]; then
        rm -f etcd/config etcd/members/[cpq]
    elif [[ $2 == */leader && $3 != restore-in-progress ]]; then
        echo '{"state":"running","role":"primary"}' | tee "$3/member" >"etcd/members/$3"
    fi
}

send_value() { echo "put $2 $3"; }

# writes HOST FIELDS sets what a node writes into its key.
writes() { echo "{\"conn_url\":\"postgres://\",$2}" >"$1/member"; }

# is HOST TIMELINE POSITION [HISTORY [TAGS]] describes a replica. HISTORY is like "1=0/100,2=0/200".
is() {
    writes "$1" "\"state\":\"running\",\"role\":\"replica\",${5:+\"tags\":{$5\},}\"xlog_location\":$3,\"timeline\":$2"
    [[ -z ${4:-} ]] || has_history "$1" "$2" "$4"
}

has_history() { tr '=,' '\t\n' <<<"$3" >"$1/pg/pg_wal/0000000$2.history"; }
has_segment() { truncate -s 1M "$1/pg/pg_wal/$2"; }
follows() { echo "primary_conninfo = 'user=copier host=$2 port=5432 sslmode=prefer'" >"$1/pg/postgresql.conf"; }
has_demoted_itself() { : >"$1/pg/postgresql.conf"; }
has_settings() { for host in $1; do echo "$2" >"$host/pg/patroni.dynamic.json"; done; }
is_empty() { rm -r "$1/pg" && writes "$1" '"state":"stopped","role":"uninitialized"'; }
types() { exec 3<<<"$1"; }

for host in c p q; do
    mkdir -p "$host"/{run,proc/7,pg/global,pg/pg_wal}
    touch "$host"/pg/{standby.signal,postmaster.pid}
    echo postgres >"$host/proc/7/comm"
    echo active >"$host/active-state"
    printf database >"$host/pg/global/pg_control"
    follows "$host" lost
    has_settings "$host" '{"ttl": 30}'
    is "$host" 1 9
done
