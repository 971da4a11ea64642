# Asks before a script passes over a newer copy of the data. The data that it replaces has its own question, with the word discard.
# shellcheck disable=SC2034,SC2154 # the files of the library share their variables

has_read_backup='' backup_name='' backup_revision=0 # this cluster's newest one at the destination
own_backup_time=''                                  # of that archive, even if it cannot be read
other_backups=()                                    # the last archive of each different cluster, if it is later than that
declare -A revision_of_backup=()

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

# compare_with_backups NAME REVISION adds to copies. Two archives are compared by their names, so that only one is read.
compare_with_backups() {
    local host archive is_same_round highest=$2
    if [[ $snapshot ]] && parse_archive_name "${1##*/}"; then
        find_later_archive "$1" || return 0
        if [[ $is_same_round ]]; then
            say "$archive is a later backup of the same round, and may have a few more writes."
        else
            warn "$archive is a later backup than ${1##*/}."
            copies+=("$archive")
        fi
        return
    fi

    if [[ -z $backups_use_age ]] || ! read_newest_backup; then
        [[ -z $survivor ]] || say "If your last backup has a higher revision than $survivor, use restore.sh, which shows it before it asks."
    fi
    for host in "${usable[@]}"; do ((${seen[$host,revision]:-0} <= highest)) || highest=${seen[$host,revision]}; done
    compare_with_later_clusters "$1" "$2" "$highest"
    ((backup_revision > highest)) || return 0
    warn "$backup_name has revision $backup_revision, and $1 only $2. To use it instead, run: restore.sh $backup_name"
    copies+=("$backup_name")
}

# compare_with_later_clusters NAME REVISION HIGHEST adds to copies. A host that a recovery has left out still has the old cluster ID.
compare_with_later_clusters() {
    local archive revision ids
    for archive in "${other_backups[@]}"; do
        follows_own_backups "$archive" || continue
        [[ ${revision_of_backup[$archive]:-} ]] || read_revision_of "$archive" || continue
        ((${revision_of_backup[$archive]} > $3)) || continue
        warn "$archive has revision ${revision_of_backup[$archive]}, and $1 only $2." \
            "It may be the result of a later recovery, or a copy. To use it instead, run: restore.sh $archive"
        copies+=("$archive")
    done
}

# follows_own_backups ARCHIVE reports whether all archives of its cluster are later than ours.
# A cluster goes on beside a copy for practice, but not after a recovery.
follows_own_backups() {
    local file cluster archive_time archive_cluster archive_host
    parse_archive_name "${1##*/}"
    cluster=$archive_cluster
    while IFS='' read -r file; do
        if parse_archive_name "$file" && [[ $archive_cluster == "$cluster" ]]; then break; fi
    done <<<"$(all_names "${destinations[@]}")"
    [[ $archive_time > $own_backup_time ]]
}

# read_newest_backup sets backup_name and backup_revision, or fails. No recovery depends on the storage or on the key.
read_newest_backup() {
    local archive newest_backups
    if [[ -z $has_read_backup ]]; then
        has_read_backup=yes
        find_newest_backups
        if ((${#newest_backups[@]} == 0)); then
            warn "No backup was found at the job's destination, so none was compared."
        elif ! find_key; then
            warn "${newest_backups[0]} was not compared, because $age_identity is missing. To compare it, pass the private key as --age-identity."
        else
            for archive in "${newest_backups[@]}"; do
                ! read_own_backup "$archive" || break
            done
        fi
    fi
    ((backup_revision))
}

# read_own_backup ARCHIVE warns and fails if it is unreadable, or from a different cluster, such as a copy on spare machines.
# If no host has data, nothing tells which cluster is production, so any archive counts.
read_own_backup() {
    local cluster revision ids archive_time archive_cluster archive_host
    parse_archive_name "${1##*/}"
    cluster=$(cluster_id_of "$survivor")
    if [[ $cluster && $archive_cluster && $archive_cluster != "$cluster" ]]; then
        pass_over_backup "$1"
        return 1
    fi
    [[ -z $cluster || -z $archive_cluster ]] || own_backup_time=$archive_time

    read_revision_of "$1" || return
    if [[ $newest && $ids && (-z $cluster || -z $archive_cluster) ]] && ! overlap "$ids" "${source_ids:-} ${seen[${survivor:-$newest},history]:-}"; then
        pass_over_backup "$1"
        return 1
    fi
    backup_name=$1 backup_revision=$revision own_backup_time=${own_backup_time:-$archive_time}
}

# pass_over_backup ARCHIVE leaves it to compare_with_later_clusters.
pass_over_backup() {
    warn "$1 is from a different cluster than ${survivor:-$newest}. That may be a copy, or the result of a recovery."
    other_backups+=("$1")
}

# read_revision_of ARCHIVE sets revision and ids, or warns and fails.
read_revision_of() {
    echo "Reading $1, to see whether it is newer."
    read -r revision ids <<<"$(print_revision_of "$1" 2>"$scratch/comparison.errors")"
    rm -rf "$scratch/comparison"
    if [[ -z $revision ]]; then
        warn "$1 was not compared: $(tail -n 1 "$scratch/comparison.errors" | sed 's/^error: //')"
        return 1
    fi
    revision_of_backup[$1]=$revision
}

# print_revision_of BACKUP also prints its member IDs.
# It works in a directory of its own, because scratch may hold the snapshot. Each step ends it by die.
print_revision_of() (
    trap stop_jobs EXIT
    mkdir "$scratch/comparison" && cp "$scratch/host-library" "$scratch/comparison/" || exit
    scratch=$scratch/comparison
    fetch_snapshot "$1" >/dev/null
    echo "$source_revision $source_ids"
)
