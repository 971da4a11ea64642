# What replace-member.sh decides before its first change: which members leave, and which hosts join.
#
# Older releases add no member while another is down (mayAddMember in server/etcdserver/server.go). So all lost members are removed
# before the first one is replaced.

moved=()    # the targets that have a new address
replaced=() # the peer URLs of the members that they replace

# choose_targets HOSTS [NEW_HOSTS] sets targets to the hosts that will join.
choose_targets() {
    local old new at host
    IFS=', ' read -ra old <<<"${1:-}"
    IFS=', ' read -ra new <<<"${2:-${1:-}}"
    (($# <= 2 && ${#old[@]} + ${#without[@]} > 0)) || usage_error "name the hosts to replace, separated by commas"
    ((${#old[@]} == ${#new[@]})) || usage_error "name as many new hosts as old ones"

    for at in "${!old[@]}"; do
        host=${old[at]}
        is_among "$host" "${hosts[@]}" || die "$host is not one of ${hosts[*]}. To move a member to it, run: replace-member.sh LOST_HOST $host"
        ! is_among "$host" "${targets[@]}" "${without[@]}" || die "$host is named twice"
        replaced+=("${peer_url[$host]}")
        targets+=("${new[at]}")
        [[ ${new[at]} == "$host" ]] || add_host "${new[at]}" "$host"
    done
    leave_out "${without[@]}"
}

# add_host NEW_HOST OLD_HOST
add_host() {
    [[ $1 =~ ^[[:alnum:]][[:alnum:]_.-]*$ ]] || die "$1 is not a host name. Put a user or a port into ~/.ssh/config."
    ! is_among "$1" "${hosts[@]}" || die "$1 is not a new host. To replace both members, run: replace-member.sh $2,$1"
    predecessor["$1"]=$2 ssh_host["$1"]=$1 name["$1"]=${name[$2]} peer_url["$1"]=${peer_url[$2]}
    hosts+=("$1")
    without+=("$2")
}

# adopt_identity HOST takes a target's name and URLs from its own configuration, because it may have a new address.
adopt_identity() {
    local host=$1 other=${predecessor[$1]:-}
    local url=${seen[$host,peer_url]:-}
    is_among "$host" "${usable[@]}" || return 0
    if [[ -z $url || -z ${seen[$host,name]:-} ]]; then
        [[ -z $other ]] ||
            add_problem "$host" "cannot read etcd's name and peer URL: add $host to the facts, and run: replace-member.sh --without $other $host"
        return 0
    fi
    for other in "${hosts[@]}"; do
        [[ $other == "$host" || ($url != "${peer_url[$other]}" && ${seen[$host,name]} != "${name[$other]}") ]] ||
            die "$host has the name or the peer URL of $other: check its settings, and that ssh leads to the right machine"
    done

    name["$host"]=${seen[$host,name]}
    [[ $url != "${peer_url[$host]}" ]] || return 0
    moved+=("$host")
    peer_url["$host"]=$url client_url["$host"]=${seen[$host,client_url]}
}

# review_replacement checks the hosts, and asks all questions.
review_replacement() {
    local host
    require_cluster_to_join

    # The contact's revision must be newer than any that was read on a member of the same cluster.
    observe_hosts "$contact" probe 15
    [[ ${seen[$contact,state]} == serving ]] || die "$contact has stopped serving: run this command again"
    [[ ${seen[$contact,member_ids]} == "${confirmed_ids:=${seen[$contact,member_ids]}}" ]] ||
        die "the members have changed meanwhile: run this command again"
    for host in "${joining[@]}"; do confirm_target "$host"; done
    confirm_newer_copies "the cluster on ${others[*]}" "${seen[$contact,revision]:-0}"
    [[ ${seen[$contact,revision]} != 1 ]] || warn "The cluster on ${others[*]} has no data. To get the data back, use restore.sh."
    ((${#without[@]} == 0)) || say "${without[*]} will not be in the cluster."
    announce_comparison

    claim "${others[@]}" "${joining[@]}"
    if ((${#joining[@]})); then
        confirm "Remove the member on ${joining[*]}, and add it again without its data?"
    elif ((${#targets[@]})); then
        confirm "Finish the interrupted replacement of ${targets[*]}?"
    else
        confirm "Remove ${without[*]} from the cluster?"
    fi
}

require_cluster_to_join() {
    find_cluster
    sort_members
    check_etcd_login "${others[@]}"
    check_space "${seen[$contact,bytes]:-0}" "${joining[@]}"
    check_targets
    check_former_hosts
    require_no_problems "${others[@]}" "${joining[@]}"
}

# find_cluster sets contact to the serving host with the newest data.
find_cluster() {
    local host candidates=()
    for host in "${usable[@]}"; do is_among "$host" "${targets[@]}" || candidates+=("$host"); done
    await_leader "${candidates[@]}"

    contact=''
    for host in "${serving[@]}"; do
        is_among "$host" "${candidates[@]}" || continue
        [[ $contact ]] && ((${seen[$host,revision]:-0} <= ${seen[$contact,revision]:-0})) || contact=$host
    done
    if [[ -z $contact ]]; then
        problems+=("no other host serves, so there is no cluster to join. $(advise_on_state)")
        require_no_problems "${hosts[@]}"
    elif [[ -z ${seen[$contact,member_ids]} ]]; then
        problems+=("cannot read the member list on $contact")
        require_no_problems "${hosts[@]}"
    fi
}

# sort_members sets leaving and staying to IDs, others to the hosts that keep serving, and joining to the targets that must join.
sort_members() {
    local ids names urls at id url host is_voter voters=0
    others=() leaving=() staying=() joining=()
    read -ra ids <<<"${seen[$contact,member_ids]}"
    read -ra names <<<"${seen[$contact,member_names]}"
    read -ra urls <<<"${seen[$contact,member_urls]}"
    for at in "${!ids[@]}"; do
        id=${ids[at]} url=${urls[at]} is_voter=''
        host=$(host_at "$url")
        is_among "$id" "${seen[$contact,learner_ids]}" || is_voter=yes voters=$((voters + 1))

        if is_among "$host" "${targets[@]}"; then
            if [[ $is_voter && ${seen[$host,record_phase]:-} == joining ]] && serves_with_contact "$host"; then # only the verification is left
                staying+=("$id") others+=("$host")
            else
                leaving+=("$id")
            fi
        elif is_among "$url" "${replaced[@]}" || overlap "$host ${names[at]} $id" "${without[*]}"; then
            leaving+=("$id")
            ! still_answers "$url" || problems+=("the member at $url would be removed, but it still runs: stop it first, if you mean that one")
        elif [[ -z $host ]]; then
            staying+=("$id")
            [[ $is_voter ]] && answers "$url" || problems+=("the member at $url does not serve: start it, or add --without $id")
        elif [[ $is_voter ]] && serves_with_contact "$host"; then
            staying+=("$id") others+=("$host")
        else
            problems+=("$host does not serve either. Start it, replace it too (HOST,$host), or remove it (--without $host).")
            [[ ${seen[$host,state]} != un* ]] || others+=("$host") # so that its problems are listed
        fi
    done
    for host in "${targets[@]}"; do is_among "$host" "${others[@]}" || joining+=("$host"); done

    for host in "${without[@]}"; do
        [[ ${peer_url[$host]:-} || ${seen[$contact,record_unfinished]:-} == "$command_line" ]] ||
            is_among "$host" "${ids[@]}" "${names[@]}" || problems+=("$host is neither a host nor a member")
    done
    if ((${#staying[@]} > ${#others[@]})) && [[ ${seen[$contact,alarms]} == *CORRUPT* ]]; then
        problems+=("the corrupt member may be one that this script does not know: add it to the facts")
    fi
    ((${#others[@]} * 2 > voters)) || problems+=("only ${#others[@]} of the $voters members are known to keep serving, which is no quorum")
}

# force-new-cluster keeps the cluster's ID, so the members count too.
serves_with_contact() {
    [[ ${seen[$1,state]} == serving && ${seen[$1,cluster]} == "${seen[$contact,cluster]:-}" ]] && lists_members "$1" "$contact"
}

# host_at PEER_URL
host_at() {
    local host
    for host in "${hosts[@]}" "${without[@]}"; do
        if [[ ${peer_url[$host]:-} == "$1" ]]; then
            echo "$host"
            return
        fi
    done
}

# check_former_hosts looks for a second cluster on the hosts that are replaced or removed.
check_former_hosts() {
    local host
    for host in "${left_out[@]}"; do
        if [[ ${seen[$host,state]} == serving ]] && ! serves_with_contact "$host"; then
            problems+=("$host serves another cluster than $contact, and may have other writes: stop etcd where it has the wrong data")
        fi
    done
}

check_targets() {
    local host changes=$((${#moved[@]} + ${#without[@]} + ${#unknown_members[@]}))
    for host in "${joining[@]}"; do
        if [[ ${seen[$host,state]} == unreachable ]]; then
            problems+=("if the host is lost for good, name a new host after it, or remove its member with --without")
        elif is_among "$host" "${usable[@]}" && ((${#staying[@]} != ${#hosts[@]} - 1 || changes)); then
            read_fact members_edit "$host"
            [[ $fact ]] || add_problem "$host" "this script cannot edit initial-cluster, so it can only replace a single member at its old address"
        fi
    done
}

confirm_target() {
    if has_other_writes "$1"; then
        warn "$1 may have writes that the cluster on ${others[*]} lacks. To use its data instead of the cluster's, run: rebuild.sh $1"
        confirm "Do you want to lose the data of $1?" discard
    elif [[ ${seen[$1,state]} == serving ]]; then
        say "The member on $1 is serving. Replace it only if its data is corrupt."
    fi
    say "$1 will join as ${name[$1]}, at ${peer_url[$1]}."
}

# has_other_writes HOST fails only if the cluster is known to have all of the host's data.
has_other_writes() {
    local host
    if has_unread_data "$1"; then
        ! has_data "$contact" || ! has_followed_cluster "$1"
        return
    fi
    has_data "$1" || return
    if [[ ${seen[$1,state]} == serving ]] && ! serves_with_contact "$1"; then
        return 0
    fi
    if has_followed_cluster "$1" && is_contained "$1" "${seen[$contact,revision]:-0}" "${seen[$contact,member_ids]}"; then
        return 1
    fi
    for host in "${others[@]}"; do # the host may have missed the recovery that made this cluster
        ((${seen[$host,revision]:-0} >= ${seen[$host,record_restored_revision]:-0})) || continue
        ! is_contained "$1" "${seen[$host,record_source_revision]:-0}" "${seen[$host,record_source_ids]:-}" || return
    done
}

# has_followed_cluster HOST fails if something like force-new-cluster has parted the host from the cluster.
has_followed_cluster() {
    local id
    if lists_members "$contact" "$1" && lists_members "$1" "${others[@]}"; then
        return 0
    fi
    # An earlier run may have removed it, and kept it from starting since.
    [[ ${seen[$1,is_blocked]:-} && ${seen[$1,record_staying_ids]:-} ]] || return
    for id in ${seen[$1,record_staying_ids]}; do is_among "$id" "${seen[$contact,member_ids]}" || return; done
}
