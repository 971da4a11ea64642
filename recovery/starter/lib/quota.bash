# The steps of free-quota.sh. A member without a quota reports none.

# is_full HOST. etcd raises the alarm only at the first write that does not fit.
is_full() {
    [[ ${seen[$1,alarms]} != *NOSPACE* ]] || return 0
    [[ ${seen[$1,quota_bytes]:-} ]] && ((${seen[$1,bytes]:-0} >= ${seen[$1,quota_bytes]}))
}

has_free_quota() {
    [[ ${seen[$1,bytes]} ]] || return
    [[ -z ${seen[$1,quota_bytes]} ]] || ((${seen[$1,bytes]} * 10 <= ${seen[$1,quota_bytes]} * 9))
}

describe_quota() {
    local quota=${seen[$1,quota_bytes]:-}
    echo "$1 uses $(mebibytes "${seen[$1,bytes]:-0}") MiB${quota:+ of $(mebibytes "$quota") MiB}"
}

has_room_for_copy() { ((${seen[$1,used_bytes]:-0} >> 20 < ${seen[$1,free_mib]:-0})); }

# review_quota checks the hosts, and asks the question. It sets full_hosts, which is empty if only the verification is left.
review_quota() {
    local host text was_interrupted=''
    await_leader "${usable[@]}"
    if ((${#serving[@]} == 0)); then
        problems+=("$(advise_on_state)")
        require_no_problems "${hosts[@]}"
    fi
    contact=${serving[0]} others=("${serving[@]}") full_hosts=()
    for host in "${serving[@]}"; do
        ! is_full "$host" || full_hosts=("${serving[@]}")
        [[ ${seen[$host,record_phase]:-} != compacting ]] || was_interrupted=yes
    done
    [[ ${full_hosts[*]}$was_interrupted ]] || no_disaster "etcd does not have the alarm NOSPACE, so its history is kept. $(advise_on_state)"

    [[ ${seen[$contact,alarms]} != *CORRUPT* ]] || problems+=("$(describe_refused_writes)") # etcdctl would disarm that alarm too
    [[ ${seen[$contact,revision]} ]] || problems+=("cannot read the revision on $contact")
    if text=$(describe_split); then problems+=("$text"); fi
    check_etcd_login "${serving[@]}"
    find_skipped_members
    require_no_problems "${serving[@]}"
    cluster_revision=${seen[$contact,revision]} cluster_ids=${seen[$contact,member_ids]}

    claim "${serving[@]}"
    if ((${#full_hosts[@]})); then
        confirm "Delete the history, and defragment ${serving[*]} one after another?"
    else
        confirm "Finish the interrupted run, which has freed the quota?"
    fi
}

find_skipped_members() {
    local host
    skipped=("${unknown_members[@]}")
    for host in "${hosts[@]}"; do
        if ! is_among "$host" "${serving[@]}"; then
            warn "$host is left out, because its state is ${seen[$host,state]}. ${seen[$host,problems]:-}"
            ! lists_members "$contact" "$host" || skipped+=("$host")
        elif ! has_room_for_copy "$host"; then
            warn "$host has only ${seen[$host,free_mib]:-0} MiB free, which must hold a copy of the compacted data."
        fi
    done
}

compact() {
    ((${#full_hosts[@]})) || return 0
    echo "Deleting the history before revision $cluster_revision."
    unfinished="etcd still refuses writes."
    step "${others[*]}" enter_phase compacting
    step "$contact" compact_history "$cluster_revision"
}

# A member that was still compacting has copied old revisions, so it is defragmented again while that makes it smaller.
defragment() {
    local host=$1 before deadline=$((SECONDS + 60))
    until has_room_for_copy "$host"; do
        ((SECONDS < deadline)) || die "$host has only ${seen[$host,free_mib]:-0} MiB free in ${seen[$host,data_dir]}, too little for a copy of its data"
        say "Waiting at most 60 s for $host to compact its data."
        sleep 1
        step "$host" probe
    done

    echo "Defragmenting $host."
    for _ in {1..5}; do
        before=${seen[$host,bytes]:-0}
        step "$host" defragment_database
        step "$host" probe 60
        [[ ${seen[$host,state]} == serving ]] || die "etcd on $host does not serve after its defragmentation"
        if has_free_quota "$host" || ((${seen[$host,bytes]:-0} >= before)); then return; fi
    done
}

disarm() {
    local host
    ((${#full_hosts[@]})) || return 0
    for host in "${full_hosts[@]}"; do
        has_free_quota "$host" || die "less than a tenth of the quota is free: $(describe_quota "$host")." \
            "Delete keys, or raise quota-backend-bytes and restart the members one after another."
        [[ ${seen[$host,alarms]} != *CORRUPT* ]] || die "etcd has raised the alarm CORRUPT meanwhile, which must not be disarmed"
    done
    step "$contact" disarm_alarms
}

verify_quota() {
    verify "$cluster_revision" "$cluster_ids" "${others[@]}"
    finish
    ((${#skipped[@]} == 0)) || die "the alarm is disarmed, but ${skipped[*]} may raise it again: defragment etcd there, or replace the member"
    echo "etcd accepts writes again. To keep it from filling up again, set auto-compaction-retention."
}
