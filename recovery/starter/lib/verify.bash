# The verification that every recovery ends with, and --check, which is its read-only part.

# check is the whole script with --check. Only problems and warnings go to standard error, so that cron can discard the rest.
check() {
    local advice
    (($# == 0)) || usage_error "--check takes no argument"
    ((${#without[@]} == 0)) || usage_error "--check looks at all hosts, so it cannot be used with --without"
    [[ -z $restarts_etcd || $restores_data ]] || targets=("${hosts[@]}")
    inspect
    show_hosts
    show_evidence
    advice=$(advise)
    [[ -z $advice ]] || echo "PROBLEM: $advice" >&2 # in an outage, the other checks may have to wait for the storage

    check_space "$largest_bytes" "${usable[@]}"
    check_requirements
    [[ -z $restores_data ]] || find_undeclared_patroni "$newest"
    [[ -z $restores_data ]] || with_patroni check_patroni
    check_members "${usable[@]}"
    require_no_problems "${hosts[@]}"
    [[ -z $advice ]] || die "the checks have failed, and nothing was changed"

    read_newest_archives
    require_no_problems "${hosts[@]}"

    echo "One cluster serves, without an alarm and within its quota, and the hosts are ready for ${0##*/}. No write was tried."
    ((${#hosts[@]} < 3)) || echo "The members' data was not compared. If you suspect that it differs, run: replace-member.sh --compare"
}

# check_members HOST... requires that etcd can be observed, and that it has what its next start needs.
check_members() {
    local host next_quota
    for host; do
        seen["$host,problems"]+=${seen[$host,defects]:-}
        seen["$host,defects"]=''
        [[ ${seen[$host,state]} == serving ]] || continue
        if [[ -z ${seen[$host,revision]} || (-z ${seen[$host,cluster]} && ${#hosts[@]} != 1) ]]; then
            add_problem "$host" "cannot read etcd's /metrics or its member list, so a recovery cannot be verified"
        fi
        if [[ ${seen[$host,is_blocked]:-} ]]; then
            add_problem "$host" "etcd runs, but ${seen[$host,data_dir]}/proxy would keep it from starting again"
        fi
        next_quota=${seen[$host,next_quota_bytes]:-}
        if [[ $next_quota ]] && ! is_full "$host" && ((${seen[$host,bytes]:-0} >= next_quota)); then
            add_problem "$host" "the database exceeds the quota-backend-bytes with which etcd would start now: raise it"
        fi
    done
}

# verify REVISION MEMBER_IDS HOST... requires that these hosts are the only cluster, that it has the data which is known by that
# revision and those members, and that it accepts writes.
verify() {
    local host text first=$3
    unfinished="etcd is left running, but the result is not verified."
    inspect
    await_leader "${@:3}"
    snapshot='' show_data
    check_members "${@:3}"
    if [[ $restores_data ]]; then check_fencing; else check_former_hosts; fi
    for host in "${@:3}"; do
        if [[ ${seen[$host,state]} != serving ]]; then
            add_problem "$host" "etcd does not serve: its state is ${seen[$host,state]}"
        elif ((${seen[$host,revision]:-$1} < $1)) || { [[ $2 ]] && ! overlap "$2" "${seen[$host,member_ids]}"; }; then
            add_problem "$host" "etcd does not serve the data that was chosen"
        fi
    done
    if text=$(describe_split || describe_refused_writes); then problems+=("$text"); fi
    require_no_problems "${@:3}"

    if [[ $lacks_login ]]; then
        seen["$first,untested_write"]="the restored data lacks the script's login"
    else
        try_step "$first" try_write || fail_step "the test write"
    fi
    # A member serves only after it has committed its own name and URLs (publishV3 in server/etcdserver/server.go).
    [[ -z ${seen[$first,untested_write]:-} ]] ||
        warn "No write was tried, because ${seen[$first,untested_write]}. etcd has a leader, no alarm, and room in its quota."
    verified=("${@:3}")
}

# finish starts the clients that a run has stopped, closes the records of the hosts that were verified, and takes a backup.
finish() {
    local host
    unfinished="etcd is healthy."
    for host in "${verified[@]}"; do [[ -z ${seen[$host,record_clients]:-} ]] || clients=stopped; done
    [[ $clients != stopped ]] || with_patroni recover_patroni
    if [[ $clients == stopped ]] && has_hook start_clients; then
        run_hook start_clients
        clients=started
    fi
    unfinished=''
    finished="The recovery is finished, but may not be recorded on every host. Run this command again only if --check says so."
    step "${verified[*]}" finish_host
    finished="The recovery is finished. Do not run this command again."
    for host in "${verified[@]}"; do unset 'claimed[$host]'; done
    [[ $clients != stopped ]] || echo "Now start or restart etcd's clients${patroni_nodes[*]:+, except Patroni}."
    if [[ $auth == password && $restarts_etcd ]]; then
        echo "A request with an old token can hang." \
            "Restart each client that logs in with a password${etcd_users:+, such as those of $etcd_users}."
    fi
    take_backup
}
