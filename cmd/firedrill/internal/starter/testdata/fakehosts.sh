# shellcheck shell=bash disable=SC2034,SC2154,SC2317
# Replaces the hosts of a starter runbook with the directories a, b and c in the working directory. A test appends this file to
# the runbook's functions. A database is a file that contains its revision. A snapshot is a database followed by its SHA-256 sum.
# HOST.runs exists while etcd runs on HOST.

timeout=2
etcdutl=fake_etcdutl

on() {
    local host=$1
    "${@:2}"
}

check_host() { :; }
chown() { :; }
sleep() { :; }
uses_data() { [[ -e $1.runs ]]; }

stop_etcd() {
    unfinished=yes
    rm -f "$1.runs"
}

wal_of() { echo "${wal_dir[$1]:-$1/member/wal}"; }

# Like etcd, this creates an empty database if there is none, and replaces the log's directory if that has no log.
start_etcd() {
    mkdir -p "$1/member/snap"
    [[ -e $1/member/snap/db ]] || echo 1 >"$1/member/snap/db"
    if ! compgen -G "$(wal_of "$1")/*.wal" >/dev/null; then
        rm -rf "$(wal_of "$1")"
        install -D /dev/null "$(wal_of "$1")/0.wal"
    fi
    touch "$1.runs"
}

curl() { fake_curl "$@"; }

fake_curl() {
    [[ -e $host.runs ]] || return 7
    case ${*: -1} in
        */metrics) LC_ALL=C awk '{ printf "etcd_debugging_mvcc_current_revision %.13e\n", $1 }' "$host/member/snap/db" ;;
        *) if (($(compgen -G '*.runs' | wc -l) > 1)); then echo 200; else echo 503; fi ;;
    esac
}

fake_etcdutl() {
    local revision
    read -r revision <"$3"
    case $2 in
        status) echo "cafe, $revision, 5, 20 kB" ;;
        restore)
            [[ $(sha256sum <<<"$revision") == "$(tail -c 32 "$3" | od -An -v -tx1 | tr -d ' \n')  -" ]] || return
            install -D /dev/null "$5/member/wal/0.wal"
            mkdir "$5/member/snap"
            echo $((revision + ${*: -2:1})) >"$5/member/snap/db"
            ;;
    esac
}
