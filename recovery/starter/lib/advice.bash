# Says what to do about the state of the cluster.

# advise prints nothing if the cluster is healthy.
advise() {
    local host relevant=("${serving[@]}")
    # If a cluster serves, the record on a host outside it may be from an older attempt.
    ((${#serving[@]})) || relevant=("${usable[@]}")
    for host in "${relevant[@]}"; do
        if [[ ${seen[$host,record_run]:-$run_id} != "$run_id" ]] && ! has_ended "${seen[$host,record_run]}"; then
            echo "$(describe_owner "$host") If it is stuck, any of these scripts offers to take over. To do its work," \
                "run: ${seen[$host,record_command]:-}"
            return
        fi
    done

    if ! list_unfinished "${relevant[@]}"; then
        advise_on_state
    elif describe_split || describe_refused_writes; then
        echo "After that, --check shows whether '${seen[${unfinished_hosts[0]},record_unfinished]:-}' is still unfinished."
    else
        echo "A run is unfinished on ${unfinished_hosts[*]}. To finish it, run: ${seen[${unfinished_hosts[0]},record_unfinished]:-}"
        how_to_abandon
    fi
}

advise_on_state() {
    if ((${#serving[@]})); then advise_with_quorum; else advise_without_quorum; fi
}

advise_with_quorum() {
    local host first=${serving[0]} down=() unseen=()
    for host in "${hosts[@]}"; do
        case ${seen[$host,state]} in
            serving) ;;
            unknown) unseen+=("$host") ;;
            *) down+=("$host") ;;
        esac
    done

    if describe_split; then
        return
    elif is_among "$newest" "${down[@]}"; then
        echo "$newest has newer data than the cluster that serves. To keep that data, run: rebuild.sh $newest"
    elif [[ ${seen[$first,revision]} == 1 ]]; then
        echo "etcd serves, but has no data. $(mention_kept_data)To get it back, run: restore.sh SNAPSHOT"
    elif describe_refused_writes; then
        return
    elif ((${#unknown_members[@]})) && ! lists_members "$first" "${down[@]}"; then
        echo "Other members have taken the place of ${down[*]}. $(how_to_update NEW_HOST)"
    elif ! lists_members "$first" "${down[@]}"; then
        echo "Not all of ${down[*]} are members, so their data may have writes that the cluster lacks." \
            "To give that data up, run: replace-member.sh $(with_commas "${down[@]}")"
    elif ((${#down[@]})) && is_bare "${down[0]}"; then
        echo "etcd has quorum without ${down[*]}. To install the missing files and add the member again, run: replace-member.sh $(with_commas "${down[@]}")"
    elif ((${#down[@]})); then
        echo "etcd has quorum without ${down[*]}. If it cannot be started there, run: replace-member.sh $(with_commas "${down[@]}")"
    elif ((${#unseen[@]})); then
        echo "etcd has quorum, but its state on ${unseen[*]} is not known."
    elif [[ ${seen[$first,learner_ids]} ]]; then
        echo "A member is still a learner. Find it in 'etcdctl member list', and run replace-member.sh for it."
    fi
}

# how_to_update NEW_HOST... prints the commands that bring the facts and the backup job up to date. The last one names the installer.
how_to_update() {
    local host words=''
    for host; do
        read_fact ssh_options "${predecessor[$host]:-${hosts[0]}}"
        [[ ! $fact =~ -p\ ([0-9]+) ]] || words+=" --ssh-arg=-p${BASH_REMATCH[1]}"
        if [[ $fact =~ -l\ ([^ ]+) ]]; then words+=" ${BASH_REMATCH[1]}@$host"; else words+=" $host"; fi
    done
    echo "Next to firedrill.yaml, run: firedrill cluster diff --update$words; firedrill runbook update"
}

advise_without_quorum() {
    local host observed=() with_data=() unread=() startable
    for host in "${hosts[@]}"; do
        [[ ${seen[$host,state]} == un* ]] && continue
        observed+=("$host")
        ! has_data "$host" || with_data+=("$host")
        ! has_unread_data "$host" || unread+=("$host")
    done
    if ((${#observed[@]} == 0)); then
        echo "etcd's state is not known, and it may be healthy. Fix the other problems first."
        return
    fi

    printf 'etcd has no quorum on %s. ' "${observed[*]}"
    ((${#observed[@]} == ${#hosts[@]})) || printf 'The other hosts may still serve, or have newer data. '
    ((${#unread[@]} == 0)) || printf 'The database is damaged on %s. ' "${unread[*]}"
    if find_startable; then
        echo "Enough hosts have data, so no recovery is needed if etcd starts on ${startable[*]}. Correct what the log shows there," \
            "and start it. Only if it shows that the data is damaged, $(describe_last_resort)."
        return
    fi
    ((${#with_data[@]} * 2 <= ${#hosts[@]})) || printf 'Enough hosts have data, so first check the network, and the logs of etcd. '
    if ((${#with_data[@]} && ${#peer_url[@]} > 1)); then
        echo "If quorum is lost for good, run: rebuild.sh $newest"
    else
        mention_kept_data
        echo "If the data is lost, run: restore.sh SNAPSHOT"
    fi
}

# find_startable sets startable to the stopped hosts with data. It fails if starting them could not bring quorum back.
find_startable() {
    local host count=0
    startable=()
    for host in "${hosts[@]}"; do
        has_data "$host" || continue
        count=$((count + 1))
        [[ ${seen[$host,state]} != stopped ]] || startable+=("$host")
    done
    ((${#startable[@]} && count * 2 > ${#hosts[@]}))
}

describe_last_resort() { if ((${#peer_url[@]} > 1)); then echo "rebuild the cluster from $newest"; else echo "restore a backup"; fi; }

# is_bare HOST reports whether it has neither its files nor data.
is_bare() { [[ ${seen[$1,lacks]:-} ]] && ! may_have_data "$1"; }

# show_evidence prints the log of each member that has its files or data, and does not answer.
show_evidence() {
    local host silent=()
    for host in "${usable[@]}"; do
        is_bare "$host" || ! is_among "${seen[$host,state]}" stopped no-answer || silent+=("$host")
    done
    ((${#silent[@]} == 0)) || show_logs "${silent[@]}"
}

has_shown_evidence=''

# A rebuild does not correct a setting, and it can lose writes that a start would keep.
warn_of_needless_rebuild() {
    local startable
    [[ -z $has_shown_evidence ]] && find_startable && ! list_unfinished "${hosts[@]}" || return 0
    has_shown_evidence=yes
    show_evidence
    warn "Enough hosts have data, so no rebuild is needed if etcd starts on ${startable[*]}. Continue only if the logs above show that it cannot."
}

mention_kept_data() {
    ((kept_revision <= newest_revision)) || printf 'If your backup is older than revision %s, use "restore.sh --undo %s". ' "$kept_revision" "$kept"
}

# describe_split fails if the hosts that serve are one cluster.
describe_split() {
    local host first=${serving[0]:-}
    for host in "${serving[@]}"; do
        if [[ ${seen[$host,cluster]} && ${seen[$host,cluster]} != "${seen[$first,cluster]:-${seen[$host,cluster]}}" ]]; then
            echo "$first and $host serve different clusters. Stop etcd where it has the wrong data, and run replace-member.sh for those hosts."
            return 0
        elif ! lists_members "$host" "${serving[@]}"; then
            echo "${serving[*]} serve, but the members of $host are ${seen[$host,member_urls]}. The cluster is split, or peer_url is out of date."
            return 0
        fi
    done
    return 1
}

# describe_refused_writes fails if there is no alarm, and the next write would raise none.
describe_refused_writes() {
    local host
    for host in "${serving[@]}"; do
        if [[ ${seen[$host,alarms]} == *CORRUPT* ]]; then
            echo "etcd has the alarm CORRUPT. To find the member that differs, run: replace-member.sh --compare"
            return 0
        elif is_full "$host"; then
            echo "etcd has exceeded its quota: $(describe_quota "$host"). Raise quota-backend-bytes, or to delete old revisions, run: free-quota.sh"
            return 0
        fi
    done
    return 1
}
