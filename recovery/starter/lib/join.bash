# The steps with which replace-member.sh changes the members.

stop_targets() {
    local host rest=()
    cluster_revision=${seen[$contact,revision]:-0}
    unfinished="The replacement is unfinished."
    for host in "${others[@]}"; do is_among "$host" "${targets[@]}" || rest+=("$host"); done
    step "${rest[*]}" enter_phase replacing
    stop_members "${joining[*]}" stopping "staying_ids=${staying[*]}" clients= # a restore may have been finished without these hosts
}

remove_members() {
    local id
    for id in "${leaving[@]}"; do
        echo "Removing the member $id."
        # etcd refuses to change its members until they have been connected for five seconds.
        try_step "$contact" retry 60 remove_member "$id" || fail_step "removing the member $id"
    done
}

# clear_target HOST gives it the live member list, and moves its data aside.
clear_target() {
    local names urls at members=''
    step "$contact" probe 15
    [[ ${seen[$contact,state]} == serving && ${seen[$contact,member_urls]} ]] || die "cannot read the member list on $contact"
    read -ra names <<<"${seen[$contact,member_names]}"
    read -ra urls <<<"${seen[$contact,member_urls]}"
    for at in "${!urls[@]}"; do members+=${names[at]}=${urls[at]},; done
    members+=${name[$1]}=${peer_url[$1]}
    [[ $members != *[![:alnum:]_.:/=,@+-]* ]] || die "the member list has a character that is not safe in etcd's settings: $members"
    step "$1" prepare_join "$members"
}

# add_target HOST adds it as a learner.
add_target() {
    echo "Adding $1 as a learner, and waiting for it to get the data."
    try_step "$contact" retry 60 add_learner "${name[$1]}" "${peer_url[$1]}" || abandon_join "$1" "etcd does not accept a learner"
}

start_target() {
    local learner=$1
    try_step "$1" start_etcd joining || abandon_join "$1" "etcd does not start"
    unfinished="The replacement is unfinished."
    await_members refuse_wrong_cluster "$1" || abandon_join "$1" "etcd does not serve"
}

# An etcd that ignores the edited file can start an empty cluster of its own, which has quorum too.
refuse_wrong_cluster() {
    [[ ${seen[$learner,state]} != un* ]] || return 0
    [[ -z ${seen[$learner,other_data]} ]] || abandon_join "$learner" "${seen[$learner,conflict]}"
    if [[ ${seen[$learner,cluster]} && ${seen[$contact,cluster]} && ${seen[$learner,cluster]} != "${seen[$contact,cluster]}" ]]; then
        abandon_join "$learner" "it has started a cluster of its own. Check that it reads the file that the fact state_file names"
    fi
}

# promote_target HOST gives it a vote when it has caught up. With authentication, older releases accept that only on the leader.
# After a failure the member keeps running, because a request that timed out may still take effect, and then quorum may need it.
promote_target() {
    local host deadline=$((SECONDS + 60))
    echo "Promoting $1, for at most 60 s."
    while ((SECONDS < deadline)); do
        for host in "${others[@]}"; do
            if try_step "$host" promote_learner "${peer_url[$1]}"; then
                others+=("$1")
                return 0
            fi
        done
        sleep 0.5
    done
    show_errors
    die "$1 may still be a learner, because etcd does not promote it"
}

# abandon_join HOST REASON ends the script.
abandon_join() {
    show_errors
    try_step "$1" block_start stopping || show_errors
    try_step "$1" stop_etcd || warn "etcd may still run on $1: stop it there."
    try_step "$contact" retry 20 remove_learner "${peer_url[$1]}" || warn "The learner at ${peer_url[$1]} may still be listed."
    unfinished="The cluster on ${others[*]} does not depend on $1, where $(started_service "$1") is left stopped."
    die "$1 has not joined ${others[*]}: $2"
}

# doubt_joined_targets lets the next run replace them again, instead of only verifying them.
doubt_joined_targets() {
    local host
    for host in "${targets[@]}"; do
        if is_among "$host" "${others[@]}"; then step "$host" enter_phase differing; fi
    done
}

verify_replacement() {
    local host
    if ! have_same_data "${others[@]}"; then
        doubt_joined_targets
        die "cannot confirm that ${others[*]} have the same data. To find the member that differs, run: replace-member.sh --compare"
    fi
    # An alarm outlives the member that raised it.
    if [[ ${seen[$contact,alarms]} == *CORRUPT* ]] && ((${#others[@]} == ${#staying[@]} + ${#joining[@]})); then
        step "$contact" disarm_alarms
    fi
    verify "$cluster_revision" "${staying[*]}" "${others[@]}"

    for host in "${targets[@]}"; do
        echo "$host has rejoined. Its old data and settings are in ${seen[$host,data_dir]}/before-*."
    done
    ((${#without[@]} + ${#moved[@]} == 0)) || echo "The members have changed, so update your clients. $(how_to_update "${!predecessor[@]}")"
    if ((${#targets[@]})) && [[ ${seen[$contact,version]} =~ ^3\.5\.1?[0-9]$ ]]; then # etcd-io/etcd 19563
        warn "etcd before 3.5.20 does not store a promotion in its database. Upgrade to the latest 3.5 before you upgrade to 3.6."
    fi
    ((${#others[@]} > 2)) || warn "With fewer than three members, the cluster does not survive the loss of one."
    finish
}
