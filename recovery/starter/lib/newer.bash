# Asks before a script passes over a newer copy of the data. The data that it replaces has its own question, with the word discard.

# confirm_newer_copies NAME REVISION. These describe the data that the cluster will have.
confirm_newer_copies() {
    set -- "$1" "$(revision_without_bump "$1" "$2")" # like those that it is compared with
    local host copies=() highest=$(($2 > newest_revision ? $2 : newest_revision))
    if ((kept_revision > highest)); then
        warn "$kept has revision $kept_revision, and $1 only $2. To use it instead, run: restore.sh --undo $kept"
        copies+=("$kept")
    fi
    for host in "${usable[@]}"; do
        ((${seen[$host,copy_revision]:-0} > highest)) || continue
        warn "An unfinished rebuild has left revision ${seen[$host,copy_revision]}, and $1 has only $2." \
            "To use it instead, run: restore.sh $host:${seen[$host,copy]}"
        copies+=("$host:${seen[$host,copy]}")
        break # the other hosts have the same file
    done
    [[ -z $undoes ]] || compare_with_same_directory "$1" "$2"
    compare_with_left_out "$1" "$2" "${left_out[@]}"
    # An operator who rolls a cluster back, or gives up one that serves, has agreed to lose the writes in its backups too.
    if [[ $restores_data && -z $asked_revision ]] && ! { [[ $undoes ]] && is_among "$newest" "${serving[@]}"; }; then
        compare_with_backups "$1" "$2"
    fi
    confirm_copies "$1"
}

# revision_without_bump NAME REVISION. The data that --undo returns to may itself come from a recovery, which raised its revision.
revision_without_bump() {
    if [[ $undoes ]]; then echo "${seen[${1%:*},${1##*:}_revision]:-$2}"; else echo "$2"; fi
}

# confirm_copies NAME
confirm_copies() { ((${#copies[@]} == 0)) || confirm "Do you want to use $1, and not the NEWER data of ${copies[*]}?" older; }

# compare_with_same_directory HOST:DIRECTORY REVISION adds to copies. The members did not stop at the same moment.
compare_with_same_directory() {
    local host directory=${1##*:} place='' highest=$2
    for host in "${usable[@]}"; do
        ((${seen[$host,${directory}_revision]:-0} > highest)) || continue
        place=$host:$directory highest=${seen[$host,${directory}_revision]}
    done
    if [[ -z $place ]] || is_among "$place" "${copies[@]}"; then return 0; fi
    warn "$place has revision $highest, and $1 only $2. To use it instead, run: restore.sh --undo $place"
    copies+=("$place")
}

# compare_with_left_out NAME REVISION HOST... adds to copies.
compare_with_left_out() {
    local host revision
    for host in "${@:3}"; do
        revision=${seen[$host,revision]:-0}
        [[ $revision != "${seen[$host,record_restored_revision]:-}" ]] || revision=${seen[$host,record_source_revision]:-0}
        [[ ${seen[$host,state]} != serving && $revision -gt $2 ]] || continue
        warn "$host is left out, but has revision $revision, and $1 only $2."
        copies+=("$host")
    done
}

# compare_with_backups NAME REVISION adds to copies. It reads only the names of the archives, so no recovery waits for a download.
compare_with_backups() {
    local host own cluster named='' places=() highest=$2
    if [[ $snapshot ]] && parse_archive_name "${1##*/}"; then
        named=${1##*/} own=${archive_cluster:-none} places=("$(directory_of "$1")")
    elif [[ -z $backups_use_age ]]; then
        [[ -z $survivor ]] || say "If your last backup has a higher revision than $survivor, use restore.sh, which shows it before it asks."
        return 0
    fi
    search_destinations
    places+=("${destinations[@]}")
    index_archives "${places[@]}"
    [[ $newest_archive ]] || warn "No backup was found at the job's destination, so none was compared."
    if [[ -z $named ]]; then
        own=$(cluster_id_of "${survivor:-$newest}")
        own=${own:-$newest_cluster}
        for host in "${usable[@]}"; do ((${seen[$host,revision]:-0} <= highest)) || highest=${seen[$host,revision]}; done
    fi
    for cluster in "${!last_archive[@]}"; do compare_with_archive "$1" "$2" "$(path_of "${last_archive[$cluster]}" "${places[@]}")"; done
}

# compare_with_archive NAME REVISION ARCHIVE gets the last one of a cluster. Another cluster can be the result of a recovery only
# if all its archives are later than ours, because a cluster goes on beside a copy for practice.
compare_with_archive() {
    parse_archive_name "${3##*/}"
    if [[ $named && $archive_cluster && $cluster != "$own" && ${3##*/} > ${first_archive[$own]:-$named} ]]; then
        warn "The cluster $cluster has backups in the same place, up to ${3##*/}. It may be production, a copy, or the result of" \
            "an earlier recovery, and it may have newer data. Check that $named is the one that you want."
    fi
    if [[ $archive_revision && ($cluster == "$own" || -z $named) ]]; then
        ((archive_revision > highest)) && [[ $cluster == "$own" || ${first_archive[$cluster]} > ${last_archive[$own]:-} ]] || return 0
        [[ $cluster == "$own" ]] || warn "$3 has a different cluster ID. It may be the result of a later recovery, or a copy."
        warn "$3 has revision $archive_revision, and $1 only $2. To use it instead, run: restore.sh $3"
        copies+=("$3")
    elif [[ $named && etcd-$archive_time > ${named%%Z-*}Z ]]; then
        warn "$3 is a later backup than $named."
        copies+=("$3")
    elif [[ -z $named && ($cluster == "$own" || $cluster == "$newest_cluster") ]]; then
        warn "$3 was not compared, because its name has no revision. To see that, run: restore.sh --list $(directory_of "$3")"
    fi
}
