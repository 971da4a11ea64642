# restore.sh --list, which shows how the keys have changed from one backup to the next.
#
# It reads the backups themselves, on this machine. So it works with any snapshot, and the storage needs no index of the keys.

# list_backups [DIRECTORY | FILE...] is the whole script with --list.
list_backups() {
    local backups backup counts_keys=yes last='' has_keys='' skipped=0
    ((${#without[@]} == 0)) || usage_error "--list cannot be used with --without"
    find_backups "$@"
    prepare_listing

    echo "Reading the backups (${#backups[@]}), the newest first. Press Ctrl-C when you have seen enough."
    echo "The numbers count ${key_prefix:+the keys under }${key_prefix:-all keys}, and compare each backup with the one below it."
    echo
    show_backup_row "TIME (UTC)" REVISION KEYS ADDED CHANGED DELETED BACKUP
    for backup in "${backups[@]}"; do
        try_backup "$backup"
        if [[ $backup_error ]]; then
            warn "Skipped $backup: $backup_error"
            skipped=$((skipped + 1))
            continue
        fi
        [[ -z $last ]] || show_backup_above "$last" "$backup"
        [[ ! -s $scratch/older.keys ]] || has_keys=yes
        mv "$scratch/older.facts" "$scratch/newer.facts"
        mv "$scratch/older.keys" "$scratch/newer.keys"
        last=$backup
    done
    [[ $last ]] || die "no backup could be read"
    show_backup "$last"

    echo
    if ((skipped)); then
        warn "$skipped of ${#backups[@]} backups could not be read, and may have the keys that you need."
    elif [[ $key_prefix && $counts_keys && -z $has_keys ]]; then
        warn "None of these backups has a key that begins with $key_prefix. Check its spelling."
    fi
    echo "Choose the newest backup from before the damage. Get keys from it with 'firedrill extract', or run: ${0##*/} --roll-back BACKUP"
}

# find_backups [DIRECTORY | FILE...] sets backups, with the newest first. The time in an archive's name outlasts a copy.
find_backups() {
    local directory file files has_archive=''
    if [[ -f ${1:-} ]]; then
        ls -dt -- "$@" >"$scratch/listing" || die "--list takes one directory, or files on this machine"
        directory=''
    else
        (($# <= 1)) || usage_error "--list takes one directory, or files on this machine"
        if (($#)); then directory=$1; else find_destination; fi
        [[ $directory ]] || usage_error "the name of the directory is empty"
        directory=${directory%/}/
        fetch_listing "${directory%/}"
    fi

    mapfile -t files <"$scratch/listing"
    for file in "${files[@]}"; do ! parse_archive_name "${file##*/}" || has_archive=yes; done
    : >"$scratch/times"
    for file in "${files[@]}"; do
        [[ -z $directory || $file != .* ]] || continue
        if ! parse_archive_name "${file##*/}"; then
            archive_time=0 # without archives, the listing is in order
            [[ -z $has_archive ]] || read_modification_time "$directory$file"
        fi
        echo "$archive_time $directory$file" >>"$scratch/times"
    done
    LC_ALL=C sort -srk 1,1 "$scratch/times" | cut -d ' ' -f 2- >"$scratch/backups"
    mapfile -t backups <"$scratch/backups"
    ((${#backups[@]})) || die "$directory has no backups"
}

# read_modification_time FILE sets archive_time. aws prints local times.
read_modification_time() {
    local format=+%Y%m%dT%H%M%SZ
    if [[ $1 == s3://* ]]; then
        TZ=UTC0 run_aws s3 ls "$1" || die "cannot list $1"
        archive_time=$(awk '$1 != "PRE" { gsub(/[-:]/, ""); print $1 "T" $2 "Z"; exit }' "$scratch/aws-output") # longer names follow
    elif is_on_host "$1"; then
        read_on_host "$1" "$scratch/time" date -u "$format" -r
        archive_time=$(<"$scratch/time")
    else
        archive_time=$(date -u -r "$1" "$format" 2>/dev/null) || archive_time=0
    fi
}

# find_destination sets directory to where backup.sh stores its archives. This machine may not have mounted that storage.
find_destination() {
    local host
    directory=$(backup_setting destination)
    [[ $directory ]] || usage_error "name the directory of the backups, as in: --list /mnt/backups, s3://BUCKET/PREFIX or HOST:/PATH"
    [[ $directory != s3://* && -z $(ls -- "$directory" 2>/dev/null) ]] || return 0

    connect "${hosts[@]}"
    for host in "${hosts[@]}"; do
        [[ ${login[$host,works]:-} ]] || continue
        directory=$host:$directory
        return
    done
    die "this machine has no backups in $directory, and no host can be reached: mount that storage, or name a different directory"
}

prepare_listing() {
    local backup
    if ! command -v perl >/dev/null; then
        warn "perl is missing, so the keys are not counted. Install it on this machine."
        counts_keys=''
    fi
    if ! find_key; then # this also reads a piped key, which the subshell of each backup could not pass on
        for backup in "${backups[@]}"; do
            [[ $backup == *.age ]] || return 0
        done
        die "the backups are encrypted, but $age_identity is missing: pass the file with the private key as --age-identity"
    fi
}

# try_backup NAME writes $scratch/older.facts and older.keys, or sets backup_error. In a condition, bash would ignore the errors.
try_backup() {
    set +e
    read_backup "$1" >/dev/null 2>"$scratch/backup.errors"
    set -e
    discard_download
    backup_error=$(tail -n 1 "$scratch/backup.errors" | sed 's/^error: //')
    if [[ -e $scratch/older.facts ]]; then backup_error=''; else backup_error=${backup_error:-it cannot be read}; fi
}

read_backup() (
    set -e
    trap stop_jobs EXIT
    fetch_snapshot "$1"
    if parse_archive_name "${1##*/}"; then
        snapshot_time=$(sed -E 's/(....)(..)(..)T(..)(..)(..)Z/\1-\2-\3 \4:\5:\6/' <<<"$archive_time")
    fi
    : >"$scratch/older.keys"
    [[ -z $counts_keys ]] || print_keys "$snapshot" "$key_prefix" >"$scratch/older.keys" || die "its database is damaged"
    echo "$source_revision $snapshot_time" >"$scratch/older.facts"
)

# show_backup_above NAME OLDER_NAME compares the two only if the second can be an earlier state of the first.
show_backup_above() {
    local revision older_revision cluster='' archive_time archive_revision archive_cluster archive_host
    read -r revision _ <"$scratch/newer.facts"
    read -r older_revision _ <"$scratch/older.facts"
    ! parse_archive_name "${1##*/}" || cluster=$archive_cluster
    if [[ $cluster ]] && parse_archive_name "${2##*/}" && [[ $archive_cluster && $archive_cluster != "$cluster" ]]; then
        show_backup "$1"
        echo "The cluster ID changes here, as after a recovery, or if a copy writes to the same place."
    elif ((older_revision > revision)); then
        show_backup "$1"
    else
        show_backup "$1" "$scratch/older.keys"
    fi
}

# show_backup NAME [OLDER_KEYS] prints the row of the backup in $scratch/newer.*.
show_backup() {
    local revision time keys='?' changes=(- - -)
    read -r revision time <"$scratch/newer.facts"
    if [[ $counts_keys ]]; then
        keys=$(($(wc -l <"$scratch/newer.keys")))
        [[ -z ${2:-} ]] || read -ra changes <<<"$(count_changes "$2" "$scratch/newer.keys")"
    fi
    show_backup_row "$time" "$revision" "$keys" "${changes[@]}" "$1"
}

show_backup_row() { printf '%-19s  %14s  %8s  %8s  %8s  %8s  %s\n' "$@"; }

# count_changes OLDER_KEYS NEWER_KEYS prints how many keys were added, changed and deleted. The letters keep awk from reading numbers.
count_changes() {
    awk 'is_older { older["k" $2] = "r" $1; deleted++; next }
        !(("k" $2) in older) { added++; next }
        { deleted--; if (older["k" $2] != "r" $1) changed++ }
        END { print added + 0, changed + 0, deleted + 0 }' is_older=1 "$1" is_older=0 "$2"
}
