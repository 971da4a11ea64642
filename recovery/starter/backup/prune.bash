# Removes this host's old archives of this cluster. Those of another cluster ID may be all that is left of that cluster, or they
# may belong to production while this is a copy.
#
# The history file has the highest revision, and then the names of the recent archives, the last one first. So it knows their order
# even if the clock was wrong. Each machine has its own at the destination, because a copy can also have the same cluster ID.

# prune NAME follows the backup with that name. An archive goes only if it is old both by its name and by the history.
prune() {
    local name kept others=0 earlier=() old=()
    read_history "$1"
    kept=$(select_kept "$1" "${history[@]}")
    store "$history_file" printf '%s\n' "$db_revision" "$kept" || die "the backup is saved, but $destination/$history_file cannot be written"
    [[ $keep != all ]] || return 0

    for name in $(archives_of "$host" <<<"$listing"); do
        if ! is_own_archive "$name" "$1"; then
            others=$((others + 1))
        elif [[ $name < $1 ]]; then # a name from the future shows nothing about the others
            earlier=("$name" "${earlier[@]}")
        fi
    done
    kept+=$(select_kept "$1" "${earlier[@]}")
    for name in "${earlier[@]}"; do
        [[ $kept == *"$name"* ]] || old+=("$name")
    done

    if ((${#old[@]})); then
        remove_stored "${old[@]}" || die "the backup is saved, but old ones cannot be removed from $destination: allow that, or set keep=all"
        echo "Removed ${#old[@]} of this host's old backups."
    fi
    ((others == 0)) || echo "$host has $others backups of a different cluster ID or history, or without an ID. The job never removes those."
}

# is_own_archive NAME NEW_NAME. If there are several histories for these names, each has only the archives that it lists.
is_own_archive() {
    [[ $1 == *-$cluster_id-"$host".tar.age ]] || return
    [[ -z $has_other_history ]] || is_among "$1" "$2" "${history[@]}"
}

# select_kept NAME... gets the newest first, and prints those to keep. It counts the days that have a backup, and not those of the
# calendar, so neither a long failure nor a jump of the clock makes all backups old.
select_kept() {
    local name count=0 days=()
    for name; do
        is_among "${name%%T*}" "${days[@]}" || days+=("${name%%T*}")
        count=$((count + 1))
        ((count > ${keep/all/1} && ${#days[@]} > 1 + keep_days)) || echo "$name"
    done
}

# read_history NEW_NAME sets listing and history. It fails if etcd has gone back, because the backups of a cluster that has lost
# its data must not displace the good ones.
read_history() {
    local text highest name
    history=()
    listing=$(list_destination) || die "cannot list $destination, so no old backup is removed"
    find_history_file || return 0

    text=$(print_stored "$history_file") || die "cannot read $destination/$history_file, so no old backup is removed"
    highest=${text%%$'\n'*}
    if [[ ! $highest =~ ^[1-9][0-9]*$ ]] || ((db_revision < highest)); then
        die "etcd has gone back from revision $highest to $db_revision, so no old backup is removed." \
            "If that is intended, add .old to the name of $destination/$history_file."
    fi
    for name in ${text#"$highest"}; do
        [[ $listing != *"$name"* || $name == "$1" ]] || history+=("$name")
    done
}

# find_history_file sets history_file and has_other_history. It fails if this machine has no history yet. The name has the time of
# the machine's first backup, by which "firedrill rehearse" tells a copy from its original.
find_history_file() {
    local name own first=$stamp stamp_pattern='????????T??????Z'
    own=$(hidden_name '') history_file='' has_other_history=''
    while IFS='' read -r name; do
        # shellcheck disable=SC2254 # it is a pattern
        case $name in
            "$own"$stamp_pattern.history) history_file=$name ;;
            "$own"$stamp_pattern.history.old) first=${name:${#own}:${#stamp_pattern}} has_other_history=yes ;;
            .etcd-"$cluster_id"-????????????-"$host".$stamp_pattern.history*) has_other_history=yes ;;
        esac
    done <<<"$listing"
    [[ -z $history_file ]] || return 0
    history_file=$own$first.history
    return 1
}
