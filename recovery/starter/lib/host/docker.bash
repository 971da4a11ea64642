# etcd in a Docker container, which a unit, Compose or a plain command starts.

check_docker() {
    local error
    if [[ $unit ]]; then
        check_systemd
    elif [[ $compose ]]; then
        error=$(run_compose config --quiet 2>&1) || start_problem "Compose cannot read etcd's project: ${error##*$'\n'}"
    elif [[ $restarts_etcd && $container_file == /* && ! -e $container_file ]]; then
        # A restore can start the container that exists.
        if [[ -z $restores_data || $checks_only ]] || ! docker inspect "$container" &>/dev/null; then
            problem "$container_file is missing, but it creates etcd's container: install it"
        fi
    fi
}

stop_docker() {
    [[ -z $unit ]] || stop_systemd
    each_container stop -t 60
}

# A member that joins has new settings, which only a new container reads.
start_docker() {
    if [[ $unit ]]; then
        start_systemd
    elif [[ $compose ]]; then
        run_compose up -d --no-deps ${restores_data:+--no-recreate} "$service"
    elif [[ $restores_data ]]; then
        docker start "$container" || sh -c "$create_container"
    else
        each_container rm --force
        sh -c "$create_container"
    fi
}

log_of_docker() {
    [[ -z $unit ]] || log_of_systemd
    each_container logs --tail "$log_lines"
}

run_compose() { bash -c "$compose \"\$@\"" compose "$@"; }

# each_container ARGUMENT... calls docker for etcd's container, if the host has it.
each_container() {
    local ids='' id
    if [[ $project ]]; then
        ids=$(docker ps -aq --filter "label=com.docker.compose.project=$project" --filter "label=com.docker.compose.service=$service") || return
    elif [[ $container ]]; then
        ids=$(docker ps -aq --filter "name=^/?$container$") || return
    fi
    for id in $ids; do docker "$@" "$id" || return; done
}

# A volume with a driver or mount options has its files elsewhere while no container uses it.
prepare_volume() {
    local directory
    if ! docker volume inspect "$volume" &>/dev/null; then
        if [[ $compose ]] && run_compose config --quiet 2>/dev/null; then # an empty machine has no Compose file yet
            run_compose up --no-start --no-deps "$service"
        else
            docker volume create "$volume"
        fi >/dev/null
    fi
    directory=$(docker volume inspect --format '{{if not .Options}}{{.Mountpoint}}{{end}}' "$volume")
    [[ $directory && $data_dir/ == "$directory"/* ]] || die "the volume $volume is not stored at $data_dir"
}
