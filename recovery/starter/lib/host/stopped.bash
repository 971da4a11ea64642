# Finds what a recovery may have stopped on this host.

# list_stopped_services prints a line for each, and "clients" if the record says that those are stopped.
list_stopped_services() {
    local other
    if is_start_blocked && ! is_database_open; then
        echo "etcd, which the file $data_dir/proxy keeps from starting,"
    elif ! is_database_open; then
        echo etcd
    fi
    [[ $supervisor != kubelet ]] || is_active kubelet || echo "the kubelet"
    for other in $dependent_units; do
        is_active "$other" || echo "$other"
    done
    if runs_api_server && ! is_api_server_started; then echo "the API server and the rest of the control plane"; fi
    [[ -z $has_archives ]] || is_active etcd-backup.timer || echo "the backup job's timer etcd-backup.timer"
    read_record
    [[ -z ${record[clients]} ]] || echo clients
}

# is_active UNIT... accepts units that are still starting.
is_active() {
    local other
    for other; do
        [[ $(systemctl is-active "$other" 2>/dev/null) == activ* ]] || return
    done
}

# is_api_server_started follows find_api_server.
is_api_server_started() {
    if [[ $api_supervisor == docker ]]; then
        [[ $(control_plane_containers | xargs docker inspect --format '{{.State.Running}}') != *false* ]]
    else
        is_active "${api_units[@]}"
    fi
}
