# The steps with which restore.sh and rebuild.sh start a new cluster from one database.

has_upload_begun=''
restored_revision='' # that of the new data, once it is built

# fetch_old_data HOST:DIRECTORY makes a database that was moved aside the source. Moving it back would hand out revisions again.
fetch_old_data() {
    local place=${1:-}
    local host=${place%%:*} directory=${place%/}
    directory=${directory##*[:/]}
    [[ $# == 1 && $directory == before-* ]] || die "--undo requires HOST:before-TIME, from the directories that are listed above"
    is_among "$host" "${hosts[@]}" || die "$host is not one of ${hosts[*]}"
    [[ ${seen[$host,lacks]:-} ]] || require_no_problems "$host"
    step "$host" report_database_size "$directory"
    check_local_space "${seen[$host,database_bytes]}"
    require_no_problems

    download_database "$host" "$directory"
    source_title=$host:$directory
    use_snapshot "$source_title"
    find_undeclared_patroni
    show_data
}

# undo HOST:DIRECTORY is the whole script with --undo.
undo() {
    choose_hosts
    fetch_old_data "$@"
    refuse_repetition
    set_up_empty_hosts
    finish_earlier_run "Finish the interrupted restore of $source_name?"
    review_snapshot
    stage_snapshot
    review_again review_snapshot
    stop_cluster
    swap_cluster "${hosts[@]}"
    start_cluster
    verify_new_cluster
}

# After a crash, the last writes are only in the survivor's log. etcd applies them when it starts.
replay_survivor() {
    local host empty=()
    [[ ${seen[$survivor,state]} == stopped ]] || return 0
    for host in "${hosts[@]}"; do
        if ! has_data "$host" || is_among "$host" "${serving[@]}"; then empty+=("$host"); fi
    done
    stop_members "${empty[*]}" stopping # their leader could overwrite the survivor's log

    echo "etcd on $survivor gets $replay_time s to apply its log. Writes that it has not applied by then are lost."
    if ! try_step "$survivor" replay_log "$replay_time"; then
        show_logs "$survivor"
        confirm "etcd does not start on $survivor, so its database may lack the last writes. Use it anyway?"
    fi
    review_again review_survivor
}

copy_survivor() {
    download_database "$survivor" .
    if ! read_database "$snapshot" || [[ $db_revision != "${seen[$survivor,revision]}" ]]; then
        die "the database of $survivor is damaged, or has changed: name another host, or use restore.sh"
    fi
    source_key_revision=$db_key_revision
    start_upload
}

# The copies share this machine's link.
upload_timeout() { echo $((timeout * ${#hosts[@]})); }

start_upload() {
    echo "Copying the snapshot to ${hosts[*]}."
    step "${hosts[*]}" prepare_upload
    has_upload_begun=yes
    timeout=$(upload_timeout) start_jobs "${hosts[*]}" upload
}

# It does not create the file, so it cannot write anything after another run has deleted that.
upload() { as_root "$1" dd "of=${seen[$1,upload_path]}" bs=1M conv=nocreat status=none <"$snapshot"; }

# stage_snapshot builds each member's new data beside the old, so a damaged file or a full disk does no harm.
stage_snapshot() {
    await_jobs "$(upload_timeout)" "the copy"
    ((${#failed_hosts[@]} == 0)) || fail_step "copying the snapshot"
    build_new_data
}

highest_revision() {
    local host highest=$source_revision
    for host in "${inspected[@]}"; do ((${seen[$host,revision]:-0} <= highest)) || highest=${seen[$host,revision]}; done
    echo "$highest"
}

# The margin is for writes that a killed etcd has only in its log.
is_bump_enough() { ((restored_revision > $(highest_revision) + 10000)); }

build_new_data() {
    local host members=()
    # Revisions must not go back, even to before an earlier recovery. So each recovery takes its revision from the clock.
    restored_revision=$(($(date +%s) * 10000))
    is_bump_enough || restored_revision=$(($(highest_revision) + 1000000000))

    echo "Restoring the snapshot beside the old data."
    for host in "${hosts[@]}"; do members+=("${name[$host]}=${peer_url[$host]}"); done
    cluster_hosts=${hosts[*]}
    try_step "${hosts[*]}" stage_data "$(with_commas "${members[@]}")" $((restored_revision - source_key_revision)) "$source_id" && return
    show_errors
    die "cannot restore $source_name on ${failed_hosts[*]}. If it is damaged, use another snapshot or host. No data was replaced."
}

# stop_cluster compares the data once more, because only a stopped etcd accepts no write.
stop_cluster() {
    local confirmed=$source_revision
    stop_etcd_clients
    with_patroni block_patroni
    stop_members "${hosts[*]}" stopping clients=stopped
    with_patroni on_nodes stop_node # while etcd runs, a primary that stops would pass its key to a replica
    [[ -z $survivor ]] || use_survivor
    ((source_revision >= confirmed)) || die "$survivor has lost data since you confirmed: it has revision $source_revision, not $confirmed"
    confirm_loss "${hosts[@]}"
    report_rollback
    if [[ $restored_revision ]] && ! is_bump_enough; then
        echo "etcd has come close to the revision of the new data meanwhile, so that data is built again."
        build_new_data
    fi
}

# swap_cluster HOST...
swap_cluster() {
    keeps_staged_data=yes
    step "$*" swap_data "source=$source_id" "hosts=$cluster_hosts" "restored_revision=$restored_revision" \
        "source_revision=$(revision_without_bump "$source_name" "$source_revision")" "source_ids=$source_ids"
    show_undo_command # the start or the verification may fail
}

start_cluster() {
    echo "Starting etcd, and waiting for every member."
    unfinished="The new data is in place, but the recovery is unfinished."
    try_step "${hosts[*]}" start_etcd starting || show_errors # the others have started, so their data must be verified
    await_members refuse_wrong_data "${hosts[@]}" || die "etcd does not serve on ${late_hosts[*]}"
}

# Without its data, etcd starts an empty cluster, which is healthy too.
refuse_wrong_data() {
    local host cluster=''
    for host in "${hosts[@]}"; do
        [[ ${seen[$host,state]} == serving || ${seen[$host,state]} == no-* ]] || continue
        cluster=${cluster:-${seen[$host,cluster]}}
        if [[ ${seen[$host,other_data]} ]]; then
            stop_wrong_cluster "$host" "${seen[$host,conflict]}"
        elif [[ ${seen[$host,state]} != no-answer ]] && ((${seen[$host,revision]:-$restored_revision} < restored_revision)); then
            stop_wrong_cluster "$host" "it has revision ${seen[$host,revision]}, but the restored data has $restored_revision"
        elif [[ ${seen[$host,cluster]:-$cluster} != "$cluster" ]]; then
            stop_wrong_cluster "$host" "it has the cluster ID ${seen[$host,cluster]}, but another member has $cluster"
        elif [[ ${seen[$host,cluster]} ]] && ! lists_members "$host" "${hosts[@]}"; then
            stop_wrong_cluster "$host" "its only members are ${seen[$host,member_urls]}, as after force-new-cluster"
        fi
    done
}

# stop_wrong_cluster HOST REASON ends the script. The phase keeps a second run from starting this data.
stop_wrong_cluster() {
    unfinished="$(started_service "$1") is now stopped on every host."
    try_step "${hosts[*]}" block_start stopping || show_errors
    try_step "${hosts[*]}" stop_etcd || unfinished="etcd may still run on ${failed_hosts[*]}: stop it there now."
    die "$1 has started with the wrong data: $2. The old data is in ${seen[$1,data_dir]}/before-*."
}

verify_new_cluster() {
    verify "$restored_revision" "${seen[${hosts[0]},member_ids]}" "${hosts[@]}"
    echo "etcd is healthy. Any old data is in ${seen[${hosts[0]},data_dir]}/before-*, and --undo goes back to it."
    show_undo_command
    if ((${#left_out[@]})); then
        echo "Keep ${left_out[*]} fenced. After a repair or a replacement, run: replace-member.sh $(with_commas "${left_out[@]}")"
    fi
    finish
}

# The members do not stop at the same moment, so only the newest of their databases has every acknowledged write.
show_undo_command() {
    local host place='' highest=1
    for host in "${hosts[@]}"; do
        ((${seen[$host,record_replaced_revision]:-0} > highest)) || continue
        place=$host:${seen[$host,record_replaced_directory]} highest=${seen[$host,record_replaced_revision]}
    done
    [[ -z $place ]] || echo "To go back to the data that was replaced, run: ${0##*/} --undo $place"
}
