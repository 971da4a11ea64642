# Compares the members' data by their hashes.
#
# A member applies no writes while it hashes (hashByRev in server/storage/mvcc/kvstore.go). So that happens only after a question,
# and on one member at a time.

announce_comparison() { say "The members' data will be compared. That pauses writes on one member at a time, for about a second per GiB."; }

# have_same_data HOST... tries several times, because a member may lag, or a compaction may come in between.
have_same_data() {
    local attempt
    (($# > 1)) || return 0
    echo "Comparing the data of $*."
    for attempt in 1 2 3; do
        ((attempt == 1)) || sleep 1
        if read_hashes "$@" && (($(count_same_hash "$1" "$@") == $#)); then return 0; fi
    done
    show_errors
    return 1
}

read_hashes() {
    local host
    for host; do seen["$host,hash"]=''; done
    try_step "$contact" probe 15 || return
    for host; do
        try_step "$host" hash_data "${seen[$contact,revision]:-0}" && [[ ${seen[$host,hash]} ]] || return
    done
}

# count_same_hash HOST HOST... prints how many of the others have the hash of the first.
count_same_hash() {
    local host count=0
    for host in "${@:2}"; do [[ ${seen[$host,hash]} != "${seen[$1,hash]}" ]] || count=$((count + 1)); done
    echo "$count"
}

# A new member copies the leader's data, so the others must not be corrupt themselves.
require_sound_members() {
    have_same_data "${others[@]}" && return
    doubt_joined_targets
    die "cannot confirm that ${others[*]} have the same data: is ${targets[*]:-none of them} really the corrupt member? See --compare."
}

# compare is the whole script with --compare.
compare() {
    local host odd=()
    (($# + ${#without[@]} == 0)) || usage_error "--compare takes no argument"
    begin_recovery
    review_comparison
    review_again review_comparison
    if have_same_data "${serving[@]}"; then
        echo "${serving[*]} have the same data."
        [[ ${seen[$contact,alarms]} != *CORRUPT* ]] ||
            die "etcd has the alarm CORRUPT. Replace any member that is down. If there is none, run 'etcdctl alarm disarm'."
        return
    fi

    for host in "${serving[@]}"; do
        [[ ${seen[$host,hash]} ]] || die "cannot read the hash on $host"
        (($(count_same_hash "$host" "${serving[@]}") * 2 > ${#serving[@]})) || odd+=("$host")
    done
    ((${#odd[@]} < ${#serving[@]})) || die "no majority of ${serving[*]} has the same data. Stop etcd on every host, and run: restore.sh SNAPSHOT"
    die "the data of ${odd[*]} differs from that of the majority. To replace it, run: replace-member.sh $(with_commas "${odd[@]}")"
}

review_comparison() {
    local text
    ((${#serving[@]} > 1)) || problems+=("fewer than two members serve. $(advise_on_state)")
    if text=$(describe_split); then problems+=("$text"); fi
    check_etcd_login "${serving[@]}"
    require_no_problems "${serving[@]}"
    contact=${serving[0]}
    announce_comparison
    claim "${serving[@]}"
    confirm "Compare the data of ${serving[*]}?"
}
