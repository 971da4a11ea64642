# Keeps Patroni's dynamic settings, which the backup may have in an older version.
#
# Each node has a copy, but saves it only after a change (save_cache in Patroni's config.py). So a node that was rebuilt from a
# backup of PostgreSQL has that backup's copy, even if it has become the primary since.

declare -A dynamic_settings=() # the chosen ones, by PREFIX,KEY. The keys are those of describe_settings in host/patroni.py.
declare -A chosen_copy=()      # the operator's answer, by the copies among which it chose

# check_dynamic_settings PREFIX adds to obstacles. A recovery has its own question for copies that differ.
check_dynamic_settings() {
    local members copies differences node
    find_copies "$1"
    if [[ $differences && $checks_only ]]; then
        obstacles+=("The nodes of $1 have different copies of the dynamic settings: $differences.
  Compare their files patroni.dynamic.json with 'patronictl show-config', and restart Patroni where the file is old.")
    fi
    ((${#copies[@]} == 0)) || return 0
    for node in "${members[@]}"; do
        if has_database "$node" && [[ ${reported[$node,python]:-} ]]; then
            # A cluster without dynamic settings never writes the file.
            warn "No node of $1 has a valid patroni.dynamic.json, so any dynamic settings go back to those in etcd's backup." \
                "If you have a newer copy, put it into ${patroni_data_dir[$node]} on ${patroni_host[$node]}."
            return
        fi
    done
}

# find_copies PREFIX sets members, copies to the nodes that have one, and differences.
find_copies() {
    local node digests=()
    find_members "$1"
    copies=()
    for node in "${members[@]}"; do
        [[ ${reported[$node,copy_json]:-} ]] || continue
        copies+=("$node")
        digests+=("${reported[$node,copy_digests]}")
    done
    differences=$(list_differences "${digests[@]}")
}

# list_differences DIGESTS... prints the names of the settings that are not the same in all. Their values may be secret.
list_differences() {
    printf '%s\n' "$@" | awk '
        { for (i = 1; i <= NF; i++) count[$i]++ }
        END { for (digest in count) if (count[digest] < NR) print substr(digest, 1, index(digest, "=") - 1) }' |
        LC_ALL=C sort -u | awk '{ printf "%s%s", (NR > 1 ? ", " : ""), $0 }'
}

# choose_settings PREFIX
choose_settings() {
    local members copies differences chosen
    find_copies "$1"
    ((${#copies[@]})) || return 0
    chosen=${copies[0]}
    [[ -z $differences ]] || ask_for_copy "$1"
    use_settings "$1" "$chosen" copy
}

# ask_for_copy PREFIX sets chosen. It asks again only if a copy has changed.
ask_for_copy() {
    local node former_leaders state='' suggested=''
    for node in "${copies[@]}"; do state+="$node ${reported[$node,copy_digests]} "; done
    chosen=${chosen_copy[$state]:-}
    [[ -z $chosen ]] || return 0

    echo "The nodes of $1 have different copies of the dynamic settings: $differences." >&2
    for node in "${copies[@]}"; do
        echo "  ${node##*/}: ${patroni_host[$node]}:${patroni_data_dir[$node]}/patroni.dynamic.json, saved ${reported[$node,copy_time]:-}" >&2
    done
    find_former_leaders ''
    if ((${#former_leaders[@]} == 1)) && is_among "${former_leaders[0]}" "${copies[@]}"; then
        suggested=${former_leaders[0]}
        echo "To use the copy of the former primary, ${suggested##*/}, type anyway." >&2
    fi
    echo "To use the copy of a node, type its name. To stop, press Enter." >&2

    read_node "$1"
    [[ ${chosen##*/} != anyway ]] || chosen=$suggested
    is_among "$chosen" "${copies[@]}" || die "no copy of the dynamic settings was chosen"
    chosen_copy[$state]=$chosen
}

# use_settings PREFIX NODE copy|restored
use_settings() {
    local key
    for key in json digests is_standby upstream; do dynamic_settings[$1,$key]=${reported[$2,$3_$key]:-}; done
}

is_standby_cluster() { [[ ${dynamic_settings[$1,is_standby]:-} ]]; }

# compare_with_restored_settings PREFIX. Copies that agree can still be old, if the nodes with newer ones are lost.
compare_with_restored_settings() {
    local node members differences
    run_on_hosts "${verified[0]}" run_etcdctl 20 get --print-value-only "$1/config"
    ((${#failed_hosts[@]} == 0)) || fail_step "reading Patroni's keys"
    [[ -s $scratch/${verified[0]}.out ]] || return 0
    find_members "$1"
    node_input=()
    for node in "${members[@]}"; do node_input["$node"]=$(<"$scratch/${verified[0]}.out"); done
    on_nodes read_restored_settings

    for node in "${members[@]}"; do
        [[ ${reported[$node,restored_json]:-} ]] || continue
        [[ ${dynamic_settings[$1,json]:-} ]] || use_settings "$1" "$node" restored
        differences=$(list_differences "${dynamic_settings[$1,digests]}" "${reported[$node,restored_digests]}")
        [[ -z $differences ]] ||
            warn "The nodes' dynamic settings of $1 are kept. Check these with 'patronictl show-config', because the backup has others: $differences."
        return
    done
}

# put_settings PREFIX. Every node takes them when it starts, which also ends a pause.
put_settings() {
    [[ ${dynamic_settings[$1,json]:-} ]] || return 0
    start_jobs "${verified[0]}" send_value "$1/config" "${dynamic_settings[$1,json]}"
    await_jobs $((timeout + 15)) "Patroni's settings"
    ((${#failed_hosts[@]} == 0)) || fail_step "changing Patroni's keys"
}

# send_value HOST KEY VALUE is like call, but keeps the value out of command lines, which ps and sudo's log show.
send_value() {
    local sent_key=$2 sent_value=$3
    # shellcheck disable=SC2016 # the host expands it
    as_root "$1" bash -c 'eval "$(cat)" && host_main "$@"' etcd-recovery retry 20 put_sent_value < <(
        host_program "$1"
        declare -p sent_key sent_value
        declare -f put_sent_value
    )
}

put_sent_value() { printf %s "$sent_value" | run_etcdctl 10 put "$sent_key"; }
