# Tells the operator, at the exit, what an unfinished run leaves stopped. The hosts are asked, because a step may have been cut short.

has_found_unfinished='' # an earlier run may have stopped something

# name_stopped_services follows release_hosts.
name_stopped_services() {
    local host stopped reached=() silent=() services=() has_stopped_clients=''
    local -A stopped_on=()
    [[ $unfinished$has_found_unfinished && -z $finished$has_yielded ]] || return 0
    for host in "${hosts[@]}"; do
        if [[ ${login[$host,works]:-} ]]; then reached+=("$host"); else silent+=("$host"); fi
    done
    claimed=()
    timeout=10 process_tag='' start_jobs "${reached[*]}" call list_stopped_services
    await_jobs 10 list_stopped_services
    silent+=("${failed_hosts[@]}")

    for host in "${reached[@]}"; do
        ! is_among "$host" "${silent[@]}" || continue
        while read -r stopped; do
            if [[ $stopped == clients ]]; then
                has_stopped_clients=yes
                continue
            fi
            [[ ${stopped_on[$stopped]:-} ]] || services+=("$stopped")
            stopped_on[$stopped]+=" $host"
        done <"$scratch/$host.out"
    done
    for stopped in "${services[@]}"; do echo "Left stopped: $stopped on${stopped_on[$stopped]}."; done
    ((${#silent[@]} == 0)) || echo "No answer from ${silent[*]}: etcd, and any API server, may be stopped there."
    [[ -z $has_stopped_clients ]] || clients=${clients:-stopped}
    name_stopped_clients
}

name_stopped_clients() {
    [[ $clients == stopped ]] || return 0
    if has_hook stop_clients; then
        echo "The clients may still be stopped, because start_clients has not succeeded."
    else
        echo "Any clients that you have stopped must stay stopped until the recovery is finished."
    fi
}
