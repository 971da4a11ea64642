# Gets a snapshot onto this machine.
# shellcheck disable=SC2034,SC2154 # the files of the library share their variables

snapshot='' # its path

# fetch_snapshot NAME
fetch_snapshot() {
    snapshot=$1
    mkdir "$scratch/backup"
    if [[ $snapshot == s3://* ]]; then
        aws ${s3_endpoint:+--endpoint-url "$s3_endpoint"} s3 cp "$snapshot" "$scratch/backup/"
        snapshot=$scratch/backup/${snapshot##*/}
    elif [[ $has_backup_job && ! -r $snapshot ]]; then # etcdctl lets only the backup job's user read a snapshot
        sudo -n install -p -m 600 -o "$UID" -- "$snapshot" "$scratch/backup/" || die "$snapshot is missing, or sudo cannot read it"
        snapshot=$scratch/backup/${snapshot##*/}
    fi
    [[ -f $snapshot && -s $snapshot && -r $snapshot ]] || die "$snapshot is missing, empty or unreadable"
    source_title="$1, modified $(date -r "$snapshot"),"
    unpack "$1"
    use_snapshot "$1"
}

check_backup_tools() {
    local program
    for program in ${has_backup_job:+gzip tar} ${backups_in_s3:+aws}; do
        command -v "$program" >/dev/null || problems+=("this machine: $program is missing, so the script may be unable to read a backup")
    done
}

# unpack NAME sets snapshot to the snapshot inside a compressed file or a tar archive.
unpack() {
    local program='' file found=()
    case $(hex_at "$snapshot" 0) in
        1f8b*) program='gzip' ;;
        425a68*) program='bzip2' ;;
        fd377a58) program='xz' ;;
        28b52ffd) program='zstd' ;;
    esac
    if [[ $program ]] && command -v "$program" >/dev/null; then
        echo "Unpacking $1 with $program."
        "$program" -dc <"$snapshot" >"$scratch/.unpacked" || die "$program cannot unpack $1 into ${scratch%/*}"
        snapshot=$scratch/.unpacked
    elif [[ $program ]]; then
        die "$1 is compressed with $program, which this machine lacks"
    fi
    if [[ $(hex_at "$snapshot" 257) == 75737461 ]]; then # "ustar"
        mkdir "$scratch/.archive"
        tar -xf - -C "$scratch/.archive" <"$snapshot" || die "tar cannot unpack $1 into ${scratch%/*}"
        while IFS='' read -r file; do
            ! is_snapshot "$file" || found+=("$file")
        done < <(find "$scratch/.archive" -type f)
        ((${#found[@]} == 1)) || die "$1 must contain exactly one snapshot, but has ${#found[@]}"
        snapshot=${found[0]}
    fi
    is_snapshot "$snapshot" || die "$1 is not a complete etcd snapshot: it may be truncated, encrypted, or a copy of member/snap/db"
}

# hex_at FILE OFFSET prints four bytes.
hex_at() { od -An -tx1 -j "$2" -N 4 "$1" 2>/dev/null | tr -d ' \n'; }

# A snapshot consists of whole pages and a checksum of 32 bytes.
is_snapshot() {
    local bytes
    bytes=$(wc -c <"$1")
    ((bytes > 8192 && bytes % 4096 == 32))
}

# download_database HOST DIRECTORY makes a snapshot of a database that no etcd has open.
download_database() {
    echo "Copying the database of $1 to this machine."
    run_on_hosts "$1" print_database "$2/member/snap/db"
    ((${#failed_hosts[@]} == 0)) || fail_step "reading the database"
    snapshot=$scratch/.database
    mv "$scratch/$1.out" "$snapshot"
}
