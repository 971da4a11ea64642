# Stops and starts etcd. Each supervisor has the functions check_NAME, stop_NAME, start_NAME and log_of_NAME.
#
# etcd exits at once if its data directory has a plain file named "proxy" (identifyDataDirOrDie and, before 3.6, startProxy in
# server/etcdmain/etcd.go). Unlike a masked unit, that holds against every supervisor, configuration management and a reboot.

is_start_blocked() { [[ -f $data_dir/proxy ]]; }

# block_start PHASE [KEY=VALUE...]
block_start() {
    enter_phase "$@"
    echo "This file keeps etcd from starting during a recovery. See .recovery, or run the script with --check." >"$data_dir/proxy"
    flush "$data_dir/proxy" "$data_dir"
}

# stop_etcd reports the final revision.
stop_etcd() {
    [[ -z $restores_data ]] || stop_api_server
    "stop_$supervisor" >/dev/null
    require_closed_database
    echo "state stopped"
    if read_database "$db"; then echo "revision $db_revision"; fi
}

require_closed_database() {
    [[ ! -e $db ]] || flock --wait 60 "$db" true || die "etcd still runs in $data_dir: stop it"
}

# start_etcd [PHASE]
start_etcd() {
    [[ -z $1 ]] || enter_phase "$1"
    rm -f "$data_dir/proxy"
    flush "$data_dir"
    "start_$supervisor" >/dev/null
    if [[ $1 == starting || ($1 == joining && ${record[archive]}) ]]; then start_api_server; fi
}

log_lines=30 # after an unknown flag, etcd also prints its usage

# etcd logs the value of each variable that begins with ETCD_ (pkg/flags/flag.go), and an image may take a password from one.
show_log() { "log_of_$supervisor" 2>&1 | sed -E 's/((PASSWORD|SECRET)\w*=).*/\1.../' | tr -d '\000-\010\013-\037' | cut -c 1-500; }

# replay_log SECONDS runs etcd for a while. Without quorum, it cannot report that it has applied its log.
replay_log() {
    start_etcd
    retry 60 is_database_open
    sleep "$1"
    is_database_open
}

check_systemd() {
    systemctl is-enabled --quiet "$unit" 2>/dev/null || start_problem "$unit is not enabled: install, unmask and enable it"
    [[ $etcd != /* || -x $etcd ]] || start_problem "$etcd is missing: install etcd, or correct the fact etcd"
}

stop_systemd() { systemctl stop "$unit"; }

start_systemd() {
    systemctl daemon-reload
    systemctl reset-failed "$unit" || true # lifts the start limit after a crash loop
    # shellcheck disable=SC2086 # it is a list
    systemctl start --no-block "$unit" $dependent_units
}

log_of_systemd() { journalctl --unit "$unit" --lines "$log_lines" --output cat --no-pager; }
