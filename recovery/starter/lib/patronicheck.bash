# Finds what would keep Patroni from being recovered, before anything stops.

# check_patroni is for --check, and precedes a recovery.
check_patroni() {
    local prefix obstacle obstacles=()
    reach_patroni
    if list_unfinished "${hosts[@]}"; then has_unfinished_run=yes; fi
    [[ $checks_only ]] || check_etcd_login
    ((${#problems[@]} == 0)) || return 0

    on_nodes inspect_node
    check_nodes
    for prefix in "${prefixes[@]}"; do
        check_databases "$prefix"
        check_dynamic_settings "$prefix"
    done
    [[ $has_unfinished_run ]] || check_patroni_login
    for obstacle in "${obstacles[@]}"; do report_drift "$obstacle"; done
    [[ -z $checks_only ]] && ((${#problems[@]} == 0)) || return 0

    ((${#obstacles[@]} == 0)) || confirm "Go on, although PostgreSQL may then stay down until you have repaired this?" anyway
    confirm_end_of_pause
    for prefix in "${prefixes[@]}"; do
        choose_settings "$prefix"
        choose_first_leader "$prefix"
    done
    say "The script stops Patroni on ${node_hosts[*]} after etcd, and then promotes the node that has all rows."
}

check_nodes() {
    local node host
    for node in "${nodes[@]}"; do
        host=${patroni_host[$node]}
        if [[ ${reported[$node,unit_state]:-} == not-found && ${reported[$node,stopped]:-} != *PostgreSQL ]]; then
            problems+=("$host: PostgreSQL runs, but there is no unit ${patroni_unit[$node]}. A Patroni that the script cannot stop could become a
  second primary. Correct patroni_unit in your facts, or stop Patroni and PostgreSQL there yourself.")
        elif ! has_unit "$node"; then
            obstacles+=("$host: the unit ${patroni_unit[$node]} is missing, masked or invalid, so Patroni cannot start: repair it")
        elif lacks_python "$node"; then
            obstacles+=("$(describe_missing_python "$node")")
        fi
        has_database "$node" ||
            warn "$host: PostgreSQL has no data in ${patroni_data_dir[$node]}. If a disk is not mounted, mount it before a recovery."
    done
}

# check_databases PREFIX. Patroni refuses a node of another database by the key "initialize", which the recovery deletes.
check_databases() {
    local node members ids=() owners=''
    find_members "$1"
    for node in "${members[@]}"; do
        has_database "$node" || continue
        owners+="${owners:+, }${node##*/} has ${reported[$node,system_id]}"
        is_among "${reported[$node,system_id]}" "${ids[@]}" || ids+=("${reported[$node,system_id]}")
    done

    if ((${#ids[@]} > 1)); then
        obstacles+=("The nodes of $1 have different databases, by their system identifiers: $owners.
  Move the wrong data aside, or leave its host out with --without. Otherwise you must name the primary yourself.")
    elif ((${#ids[@]} == 1)) && snapshot_has "$1/initialize" && ! snapshot_has "${ids[0]}"; then
        obstacles+=("The nodes of $1 have the database with the system identifier ${ids[0]}, but the snapshot is of another one.
  That is right after a major upgrade of PostgreSQL. Otherwise, check the snapshot and the nodes' data.")
    fi
}

snapshot_has() { [[ $snapshot ]] && LC_ALL=C grep -aqzF -- "$1" "$snapshot"; }

confirm_end_of_pause() {
    local node
    for node in "${nodes[@]}"; do
        [[ -z ${reported[$node,copy_is_paused]:-} ]] || confirm "Patroni is paused, but must promote a node. End the pause?" resume
    done
}

check_patroni_login() {
    if [[ ${serving[*]} && $checks_only$rolls_back$undoes ]]; then
        require_working_login
    elif [[ -z ${serving[*]} && $omits_backup_job ]]; then
        protect_other_cluster
    fi
}

require_working_login() {
    local node
    on_nodes try_patronictl
    for node in "${nodes[@]}"; do
        [[ ${reported[$node,failure]:-} ]] || continue
        obstacles+=("${patroni_host[$node]}: Patroni may be unable to start again: ${reported[$node,failure]}")
    done
}

# protect_other_cluster is for a practice on spare machines, which must not stop production's Patroni.
protect_other_cluster() {
    local node host
    on_nodes try_patronictl
    for node in "${nodes[@]}"; do
        host=${patroni_host[$node]}
        if [[ ${reported[$node,is_untried]:-} ]]; then
            problems+=("Patroni on $host may use another etcd: ${reported[$node,failure]}. To leave it alone, add: --without $host")
        elif [[ -z ${reported[$node,failure]:-} ]]; then
            problems+=("Patroni on $host reaches an etcd that serves, so it does not use these hosts. To leave it alone, add: --without $host")
        fi
    done
}
