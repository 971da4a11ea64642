# Chooses the primary of a cluster whose nodes have started read-only.

# promote_newest PREFIX
promote_newest() {
    local members primary='' empty=() strangers=()
    find_members "$1"
    await_nodes has_settled "${members[@]}" || true
    review_positions
    ((${#empty[@]} == 0)) || confirm "PostgreSQL has no data on ${empty[*]##*/}. Is that data lost for good, and any former machine fenced?" fenced
    choose_primary || ask_for_primary "$1"
    put_system_id "$primary"
    change_keys put "$1/leader" "${primary##*/}"
    await_leader_node "$primary" primary
}

# await_leader_node NODE TITLE
await_leader_node() {
    await_nodes is_leading "$1" || die "${1##*/} has the leader key, but is not the $2: see the log of Patroni there"
    echo "${1##*/} is the $2 of ${1%/members/*}. Check with 'patronictl list' that the others follow it."
}

is_node_running() { [[ ${reported[$1,state]:-} == running ]]; }
is_leading() { is_node_running "$1" && is_among "${reported[$1,role]}" master primary standby_leader; }
is_waiting_replica() { is_node_running "$1" && [[ ${reported[$1,role]} == replica && ${reported[$1,position]} ]]; }
has_position() { is_waiting_replica "$1" && [[ ${reported[$1,timeline]} ]]; }

is_empty_node() {
    if has_unit "$1"; then [[ ${reported[$1,role]:-} == uninitialized ]]; else ! has_database "$1"; fi
}

# has_settled NODE reports whether more time would tell nothing new.
has_settled() { ! has_unit "$1" || is_waiting_replica "$1" || is_empty_node "$1" || [[ ${reported[$1,state]:-} == 'start failed' ]]; }

# await_nodes CONDITION NODE... reads the keys of their cluster, until the function CONDITION accepts each of these nodes.
await_nodes() {
    local node waiting previous=none began=$SECONDS last_message=$SECONDS
    while true; do
        read_member_keys "${2%/*}/"
        waiting=()
        for node in "${@:2}"; do "$1" "$node" || waiting+=("${node##*/}"); done
        ((${#waiting[@]})) || return 0
        ((SECONDS - began < timeout)) || return 1
        if ((SECONDS - last_message >= 10)); then
            echo "Still waiting for Patroni on ${waiting[*]}, after $((SECONDS - began)) of at most $timeout s."
            last_message=$SECONDS
        fi
        sleep 1
    done
}

# read_member_keys PREFIX lets each node read the value of its key, unless all are as in previous.
read_member_keys() {
    local node value keys
    run_on_hosts "${verified[0]}" run_etcdctl 10 get --prefix "$1"
    keys=$(<"$scratch/${verified[0]}.out")
    [[ $keys != "$previous" ]] || return 0
    previous=$keys node_input=()
    while read -r node && read -r value; do node_input["$node"]=$value; done <<<"$keys"
    on_nodes read_member
}

# review_positions prints them, and sets empty and strangers.
review_positions() {
    local node
    for node in "${members[@]}"; do
        if has_position "$node"; then
            echo "  ${node##*/}: timeline ${reported[$node,timeline]}, position ${reported[$node,position]}"
        elif is_empty_node "$node"; then
            empty+=("$node")
        else
            echo "  ${node##*/}: has not reported its position. See 'journalctl -u ${patroni_unit[$node]}' on ${patroni_host[$node]}."
        fi
    done
    for node in "${!node_input[@]}"; do
        is_among "$node" "${members[@]}" && continue
        echo "  ${node##*/}: runs, but is left out or not declared"
        strangers+=("$node")
    done
}

# choose_primary sets primary to the best node that may lead, and has the rows of all others.
choose_primary() {
    local node former_leaders
    ((${#strangers[@]} == 0)) || return 1
    find_former_leaders ''
    for node in "${members[@]}"; do
        has_position "$node" || continue
        [[ ${reported[$node,may_lead]} ]] || continue
        has_all_rows "$node" || continue
        if [[ -z $primary ]] || is_preferred "$node" "$primary"; then primary=$node; fi
    done
    [[ $primary ]]
}

# is_preferred NODE OTHER. The former primary comes first, because it has what is not replicated, such as the slots in ignore_slots.
is_preferred() {
    local has_led=0 has_other_led=0
    if is_among "$1" "${former_leaders[@]}"; then has_led=1; fi
    if is_among "$2" "${former_leaders[@]}"; then has_other_led=1; fi
    if ((has_led != has_other_led)); then
        ((has_led))
    else
        ((${reported[$1,priority]} > ${reported[$2,priority]}))
    fi
}

has_all_rows() {
    local other
    for other in "${members[@]}"; do
        is_among "$other" "${empty[@]}" || has_rows_of "$1" "$other" || return 1
    done
}

# has_rows_of NODE OTHER. Higher numbers prove nothing if the node left the other's timeline before the other's last write.
has_rows_of() {
    local own=${reported[$1,history]} other=${reported[$2,history]:-} left_at
    has_position "$2" && [[ ${reported[$1,system_id]} == "${reported[$2,system_id]}" ]] || return 1
    if [[ ${reported[$1,timeline]} == "${reported[$2,timeline]}" ]]; then
        [[ $own == "$other" ]] && ((${reported[$1,position]} >= ${reported[$2,position]}))
        return
    fi
    [[ $own =~ ^"$other${reported[$2,timeline]}"=([0-9]+) ]] || return 1
    left_at=${BASH_REMATCH[1]}
    ((left_at >= ${reported[$2,position]}))
}

# ask_for_primary PREFIX
ask_for_primary() {
    local chosen
    echo "No node of $1 is known to have all rows and to be allowed to lead: one is silent, they have diverged, or the newest has nofailover." \
        "All stay read-only. To lose the rows that only the others have, type the name of the new primary. To stop, press Enter." >&2
    read_node "$1"
    if ! is_among "$chosen" "${members[@]}" || ! is_node_running "$chosen"; then die "no node was promoted"; fi
    primary=$chosen
}
