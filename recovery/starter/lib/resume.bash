# How restore.sh and rebuild.sh finish a run that was interrupted after its swap had begun. Starting over instead could lose the
# writes that the new cluster has accepted. The records only say what was intended: the data on the hosts decides.

# finish_earlier_run QUESTION exits if it has finished a run with the same source, and returns if there is none to finish.
finish_earlier_run() {
    local question=$1 host recorder='' reason
    for host in "${hosts[@]}"; do
        is_among "${seen[$host,record_phase]:-}" swapping starting || continue
        [[ ${seen[$host,record_source]:-} == "$source_id" ]] || continue
        ((${seen[$host,record_restored_revision]:-0} <= ${seen[$recorder,record_restored_revision]:-0})) || recorder=$host
    done
    [[ $recorder ]] || return 0
    require_no_problems "${hosts[@]}"
    cluster_hosts=${seen[$recorder,record_hosts]} restored_revision=${seen[$recorder,record_restored_revision]}
    if ! find_restored_data; then
        warn "An earlier run is unfinished, but $reason. This run starts over."
        restored_revision=''
        return 0
    fi

    source_revision=${seen[$recorder,record_source_revision]} source_ids=${seen[$recorder,record_source_ids]:-}
    source_name="the data of the earlier run" source_names='' source_urls='' source_bytes=0 survivor=''
    for host in "${hosts[@]}"; do is_among "$host" "$cluster_hosts" || leave_out "$host"; done
    review_earlier_run
    review_again review_earlier_run

    stop_members "${unswapped[*]}" swapping
    confirm_loss "${unswapped[@]}"
    swap_cluster "${unswapped[@]}"
    start_cluster
    verify_new_cluster
    exit
}

review_earlier_run() {
    require_no_problems "${hosts[@]}"
    find_restored_data || die "the earlier run can no longer be finished, because $reason: run this command again"
    review_source "${unswapped[@]}"
    ((${#unswapped[@]})) || say "This data is already restored, so this run only completes the recovery."
    if [[ $has_new_writes && $rolls_back ]]; then
        say "The restored cluster has accepted writes, which are KEPT. After this run, --again can discard them too."
    elif [[ $has_new_writes ]]; then
        say "The restored cluster has accepted writes, which are KEPT. To restore again instead, stop etcd on every host first."
    fi
    confirm_left_out_data
    claim "${hosts[@]}"
    confirm_new_cluster "$question" "${unswapped[@]}"
}

# confirm_left_out_data passes over a member of the restored cluster whose writes a remaining host has too.
confirm_left_out_data() {
    local host copies=() highest=0
    for host in "${hosts[@]}"; do
        if has_restored_data "$host" && ((${seen[$host,revision]} > highest)); then highest=${seen[$host,revision]}; fi
    done
    for host in "${left_out[@]}"; do
        if has_restored_data "$host" && ((${seen[$host,revision]} <= highest)); then continue; fi
        compare_with_left_out "$source_name" "$source_revision" "$host"
    done
    confirm_copies "$source_name"
}

# find_restored_data sets unswapped and has_new_writes. If the earlier run cannot be finished, it fails and sets reason.
find_restored_data() {
    local host members present=0 is_running=''
    unswapped=() has_new_writes=''
    read -ra members <<<"$cluster_hosts"
    for host in "${members[@]}"; do
        is_among "$host" "${hosts[@]}" || continue
        present=$((present + 1))
        if [[ ${seen[$host,staged_revision]:-} == "$restored_revision" ]]; then
            unswapped+=("$host")
        elif has_restored_data "$host"; then
            [[ ${seen[$host,revision]} == "$restored_revision" ]] || has_new_writes=yes
            [[ ${seen[$host,state]} == stopped ]] || is_running=yes
        else
            reason="$host no longer has the restored data"
            return 1
        fi
    done

    if ((present * 2 <= ${#members[@]})); then
        reason="too few of its hosts are left"
        return 1
    elif [[ $has_new_writes && -z $is_running ]]; then
        reason="its cluster has served, and was stopped since"
        return 1
    fi
}

has_restored_data() {
    [[ ${seen[$1,record_restored_revision]:-} == "$restored_revision" && ${seen[$1,has_log]:-} ]] &&
        ((${seen[$1,revision]:-0} >= restored_revision))
}
