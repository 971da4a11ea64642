# Recovers Patroni after etcd's data was replaced.
#
# Old data can name a former primary as the leader. That node promotes itself without comparing positions, and pg_rewind then cuts the
# newer copies (process_healthy_cluster in Patroni's ha.py). An election is no safer, because it ignores silent nodes
# (_is_healthiest_node). So the leader key names no node until all have reported how far they are.

placeholder=restore-in-progress
declare -A first_leader=() # the value of the leader key with which Patroni starts, by prefix

block_patroni() {
    unfinished="The recovery is unfinished, and Patroni cannot start on ${node_hosts[*]}."
    step "${hosts[*]}" enter_phase stopping clients=stopped
    on_nodes block_node
}

# recover_patroni can be repeated at any point.
recover_patroni() {
    local prefix
    unfinished="etcd is healthy, but Patroni may have no primary. Do not start it or delete its leader key yourself."
    reach_patroni
    require_no_problems
    on_nodes note_role inspect_node
    require_python
    for prefix in "${prefixes[@]}"; do
        choose_settings "$prefix"
        compare_with_restored_settings "$prefix"
        choose_first_leader "$prefix"
    done

    # After an interruption, a primary may still run. Without its key, it cannot pass that on to a replica.
    for prefix in "${prefixes[@]}"; do change_keys put "$prefix/leader" "${first_leader[$prefix]}"; done
    on_nodes stop_node
    for prefix in "${prefixes[@]}"; do
        change_keys del --prefix "$prefix/"
        change_keys put "$prefix/leader" "${first_leader[$prefix]}"
        put_settings "$prefix"
        if is_standby_cluster "$prefix"; then put_system_id "$prefix/members/${first_leader[$prefix]}"; fi
    done

    echo "Starting Patroni on ${node_hosts[*]}, and waiting for each node's position."
    on_nodes start_node
    for prefix in "${prefixes[@]}"; do
        if is_standby_cluster "$prefix"; then
            await_leader_node "$prefix/members/${first_leader[$prefix]}" "standby leader"
        else
            promote_newest "$prefix"
        fi
    done
    on_nodes forget_role
    has_unfinished_run=''
}

# require_python matters after "anyway". Without the settings, a start could destroy the delay of a standby cluster.
require_python() {
    local node
    for node in "${nodes[@]}"; do
        ! lacks_python "$node" || die "$(describe_missing_python "$node")"
    done
}

# choose_first_leader PREFIX. A standby cluster promotes no primary, so it needs no placeholder. Only its leader gets
# recovery_min_apply_delay (build_recovery_params in Patroni's config.py): a node that starts as a replica applies all the log that it has.
choose_first_leader() {
    local members former_leaders chosen
    if ! is_standby_cluster "$1"; then
        first_leader[$1]=$placeholder
        return
    fi

    find_members "$1"
    find_former_leaders "${dynamic_settings[$1,upstream]}"
    if ((${#former_leaders[@]} == 1)) && has_unit "${former_leaders[0]}"; then
        first_leader[$1]=${former_leaders[0]##*/}
    elif ((${#members[@]} == 1)); then
        first_leader[$1]=${members[0]##*/}
    elif [[ ${first_leader[$1]:-$placeholder} == "$placeholder" ]]; then
        echo "$1 is a standby cluster, and its former leader is not known, or cannot start. Only the leader keeps a delay: the other nodes apply all" \
            "the log that they have. Type the name of the leader, which is one of ${members[*]##*/}. To stop, press Enter." >&2
        read_node "$1"
        is_among "$chosen" "${members[@]}" || die "no standby leader was chosen"
        first_leader[$1]=${chosen##*/}
    fi
}

change_keys() { try_step "${verified[0]}" retry 20 run_etcdctl 10 "$@" || fail_step "changing Patroni's keys"; }

# put_system_id NODE makes a node of another database exit, before it tries to follow this one, and perhaps replaces its data.
put_system_id() {
    if has_database "$1"; then change_keys put "${1%/members/*}/initialize" "${reported[$1,system_id]}"; fi
}

# name_stopped_nodes is for at_exit. It asks the hosts, because a stop or a start may have failed, or may be an earlier run's.
name_stopped_nodes() {
    local node host timeout=10
    [[ ${nodes[*]} && $unfinished$has_unfinished_run ]] || return 0
    try_on_nodes report_stopped || true
    for node in "${nodes[@]}"; do
        host=${patroni_host[$node]}
        if is_among "$host" "${failed_hosts[@]}"; then
            echo "Patroni and PostgreSQL may be left stopped on $host (${node##*/}), which does not answer."
        elif [[ ${reported[$node,stopped]:-} ]]; then
            echo "Left stopped on $host (${node##*/}): ${reported[$node,stopped]}."
        fi
    done >&2
}
