# Asks before a script passes over a newer copy of the data. The data that it replaces has its own question, with the word discard.
# shellcheck disable=SC2034,SC2154 # the files of the library share their variables

has_read_backup='' backup_name='' backup_revision=0 # the newest one at the destination

# confirm_newer_copies NAME REVISION. These describe the data that the cluster will have.
confirm_newer_copies() {
    local host revision copies=() highest=$(($2 > newest_revision ? $2 : newest_revision))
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
    for host in "${left_out[@]}"; do
        revision=${seen[$host,revision]:-0}
        [[ $revision != "${seen[$host,record_restored_revision]:-}" ]] || revision=${seen[$host,record_source_revision]:-0}
        [[ ${seen[$host,state]} != serving && $revision -gt $2 ]] || continue
        warn "$host is left out, but has revision $revision, and $1 only $2."
        copies+=("$host")
    done
    # An operator who gives up a cluster that serves has agreed to lose the writes in its backups too.
    if [[ $restores_data && -z $rolls_back ]] && ! { [[ $undoes ]] && is_among "$newest" "${serving[@]}"; }; then
        compare_with_backups "$1" "$2"
    fi
    ((${#copies[@]} == 0)) || confirm "Do you want to use $1, and not the NEWER data of ${copies[*]}?" older
}

# compare_with_backups NAME REVISION adds to copies. Two archives are compared by their names, so that only one is read.
compare_with_backups() {
    local host archive highest=$2
    if [[ $snapshot ]] && parse_archive_name "${1##*/}"; then
        find_later_archive "$1" || return 0
        warn "$archive is a later backup than ${1##*/}."
        copies+=("$archive")
        return
    fi

    if [[ -z $backups_use_age ]] || ! read_newest_backup; then
        [[ -z $survivor ]] || say "If your last backup has a higher revision than $survivor, use restore.sh, which shows it before it asks."
        return 0
    fi
    for host in "${usable[@]}"; do ((${seen[$host,revision]:-0} <= highest)) || highest=${seen[$host,revision]}; done
    ((backup_revision > highest)) || return 0
    warn "$backup_name has revision $backup_revision, and $1 only $2. To use it instead, run: restore.sh $backup_name"
    copies+=("$backup_name")
}

# read_newest_backup sets backup_name and backup_revision, or fails. No recovery depends on the storage or on the key.
read_newest_backup() {
    local archive
    if [[ -z $has_read_backup ]]; then
        has_read_backup=yes
        if ! find_newest_backup; then
            warn "No backup was found at the job's destination, so none was compared."
        elif ! find_key; then
            warn "$archive was not compared, because $age_identity is missing. To compare it, pass the private key as --age-identity."
        else
            echo "Reading $archive, to see whether it is newer."
            backup_name=$archive backup_revision=$(print_revision_of "$archive" 2>"$scratch/comparison.errors") || true
            rm -rf "$scratch/comparison"
            [[ $backup_revision ]] || warn "$archive was not compared: $(tail -n 1 "$scratch/comparison.errors" | sed 's/^error: //')"
        fi
    fi
    ((backup_revision))
}

# print_revision_of BACKUP works in a directory of its own, because scratch may hold the snapshot. Each step ends it by die.
print_revision_of() (
    trap stop_jobs EXIT
    mkdir "$scratch/comparison" && cp "$scratch/host-library" "$scratch/comparison/" || exit
    scratch=$scratch/comparison
    fetch_snapshot "$1" >/dev/null
    echo "$source_revision"
)
