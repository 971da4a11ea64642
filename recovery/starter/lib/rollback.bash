# What restore.sh --roll-back adds to a restore: it counts the writes that the cluster will lose, and asks for them.
#
# The cluster serves until its new data is built, so the question also covers the writes that follow it. The question is the same if
# etcd is stopped, as it may be after an interruption.

asked_revision='' asked_history='' # the cluster's data at the time of the question

# advise_rollback completes the refusal to replace a cluster that serves.
advise_rollback() {
    [[ -z $survivor ]] || printf 'To replace the data anyway, stop etcd on every host first. '
    echo "If keys were deleted, see 'Restore only some keys' in runbooks/README.md. To discard all later writes instead," \
        "find a backup with 'restore.sh --list', and run: restore.sh --roll-back SNAPSHOT"
}

# confirm_rollback HOST... gives up the data of the cluster. A host with other data is left to confirm_loss.
confirm_rollback() {
    local host text current
    if text=$(describe_split); then die "$text Nothing was rolled back."; fi
    find_current_host "$@"
    has_data "$current" || return 0
    [[ $asked_revision ]] || confirm_unrelated_source "$current"
    ((${seen[$current,data_revision]} >= source_revision)) || return 0

    if [[ -z $asked_revision ]]; then
        asked_revision=${seen[$current,revision]} asked_history=${seen[$current,history]}
        describe_rollback "$current"
        confirm "Do you want to lose these writes, and all that follow until etcd is stopped?" discard
    elif [[ $asked_history && ${seen[$current,history]} ]] && ! overlap "$asked_history" "${seen[$current,history]}"; then
        die "$current has the data of a different cluster than when you confirmed: run this command again"
    fi

    for host; do
        if is_among "$host" "$current" "${serving[@]}" || is_contained "$host" "${seen[$current,data_revision]}" "${seen[$current,history]}"; then
            is_given_up["$host"]=yes
        fi
    done
}

# confirm_unrelated_source HOST. A copy on spare machines has the names and the URLs of production, so is_foreign accepts it.
confirm_unrelated_source() {
    ! count_later_writes "$1" >/dev/null || return 0
    warn "$source_name has a different history than $1. It may be from a copy of this cluster, or from before an earlier recovery."
    confirm "Do you want to use $source_name, although it may not be a backup of this cluster?" unrelated
}

# find_current_host HOST... sets current to the one with the newest data, among those that serve if there are any.
find_current_host() {
    local host candidates=()
    for host; do ! is_among "$host" "${serving[@]}" || candidates+=("$host"); done
    ((${#candidates[@]})) || candidates=("$@")
    current=''
    for host in "${candidates[@]}"; do
        [[ $current ]] && ((${seen[$host,data_revision]:-0} <= ${seen[$current,data_revision]:-0})) || current=$host
    done
}

# describe_rollback HOST
describe_rollback() {
    local count
    if ! count=$(count_later_writes "$1"); then
        warn "The rollback replaces ALL keys, and the lost writes cannot be counted."
    elif ((count == 0)); then
        warn "$source_name has all writes of $1, including any damage. To find an earlier backup, see --list."
    else
        warn "The rollback replaces ALL keys, and discards $(writes "$count"): $1 has revision ${seen[$1,revision]}, and $source_name has $source_revision."
    fi
    say "  To put back only some keys, answer no, and see 'Restore only some keys' in runbooks/README.md." >&2
}

# count_later_writes HOST prints the number of its revisions that the source lacks, without those that a recovery has skipped.
# It fails if the host's history does not lead back to the source.
count_later_writes() {
    local host revision=${seen[$1,revision]} restored original
    if overlap "${seen[$1,member_ids]}" "$source_ids"; then
        echo $((revision - source_revision))
        return
    fi
    for host in "${usable[@]}"; do # a member that has joined since the recovery has no record of it
        restored=${seen[$host,record_restored_revision]:-0} original=${seen[$host,record_source_revision]:-0}
        overlap "${seen[$host,member_ids]:-}" "${seen[$1,member_ids]}" || continue
        overlap "${seen[$host,record_source_ids]:-}" "$source_ids" || continue
        ((restored <= revision)) || continue
        echo $((revision - restored + (original > source_revision ? original - source_revision : 0)))
        return
    done
    return 1
}

# report_rollback follows the stop of etcd, when the number is final.
report_rollback() {
    local current count late
    [[ $asked_revision ]] || return 0
    find_current_host "${!is_given_up[@]}"
    late=$((${seen[$current,revision]} - asked_revision))
    ((late >= 0)) || late=0 # an etcd that was killed has its last writes only in its log
    if count=$(count_later_writes "$current"); then
        echo "The rollback discards $(writes "$count"), including $late since you were asked."
    else
        echo "The rollback also discards $(writes "$late") since you were asked."
    fi
}

writes() { if (($1 == 1)); then echo "1 write"; else echo "$1 writes"; fi; }
