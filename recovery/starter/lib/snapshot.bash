# Gets a snapshot onto this machine.

snapshot=''       # its path
snapshot_time=''  # when the backup was modified, in UTC
has_host_files='' # it came from an archive of backup.sh

# fetch_snapshot NAME
fetch_snapshot() {
    snapshot=$scratch/download snapshot_time=''
    if [[ $1 == s3://* ]]; then
        run_aws s3 cp --only-show-errors "$1" "$snapshot" || die "cannot download $1"
    elif is_on_host "$1"; then
        read_on_host "$1" "$snapshot" date -u '+%F %T' -r
        snapshot_time=$(<"$snapshot")
        read_on_host "$1" "$snapshot" cat
    elif [[ $has_backup_job && ! -r $1 ]]; then # etcdctl lets only the backup job's user read a snapshot
        run_here /dev/null /dev/null sudo -n install -p -m 600 -o "$UID" -- "$1" "$snapshot" || die "$1 is missing, or sudo cannot read it"
    else
        snapshot=$1
    fi
    [[ -f $snapshot && -s $snapshot && -r $snapshot ]] || die "$1 is missing, empty or unreadable"
    [[ $snapshot_time ]] || snapshot_time=$(date -u -r "$snapshot" '+%F %T')
    source_title="$1, modified $snapshot_time UTC,"
    decrypt "$1"
    unpack "$1"
    use_snapshot "$1"
}

# discard_download makes room for the next call of fetch_snapshot.
discard_download() { rm -rf "$scratch"/{download,.plaintext,.header,.decrypted,.unpacked,.archive}; }

# fetch_beginning NAME BYTES writes $scratch/beginning.
fetch_beginning() {
    local object=${1#s3://}
    if [[ $1 == s3://* ]]; then
        run_aws s3api get-object --bucket "${object%%/*}" --key "${object#*/}" --range "bytes=0-$(($2 - 1))" "$scratch/beginning" ||
            die "cannot download $1"
    elif is_on_host "$1"; then
        read_on_host "$1" "$scratch/beginning" head -c "$2"
    else
        run_here "$1" "$scratch/beginning" head -c "$2" || die "cannot read $1"
    fi
}

# fetch_listing DIRECTORY writes $scratch/listing, with the file that was modified last at the top.
fetch_listing() {
    if [[ $1 == s3://* ]]; then
        run_aws s3 ls "$1/" || die "cannot list $1"
        sed '/^ *PRE /d' "$scratch/aws-output" | sort -r | names_in_s3 >"$scratch/listing"
    elif is_on_host "$1/"; then
        read_on_host "$1/" "$scratch/listing" ls -t
    else
        run_here /dev/null "$scratch/listing" ls -t -- "$1/" || die "cannot list $1: copy each host's archive to a directory that you can read"
    fi
}

is_on_host() { [[ $1 =~ ^[^/:]+:/ && $1 != *://* && ! -e $1 ]]; }

# read_on_host HOST:PATH FILE COMMAND... runs a command for the path, and stores its output in a file on this machine.
read_on_host() {
    local host=${1%%:*}
    is_among "$host" "${!ssh_host[@]}" || die "$host is not one of ${hosts[*]}: copy the backup to this machine"
    if [[ -z ${login[$host,works]:-} ]]; then
        connect "$host"
        require_no_problems "$host"
    fi
    run_on_hosts "$host" run_command "${@:3}" "${1#*:}"
    ((${#failed_hosts[@]} == 0)) || fail_step "reading ${1#*:}"
    mv "$scratch/$host.out" "$2"
}

run_aws() { run_here /dev/null "$scratch/aws-output" aws ${s3_endpoint:+--endpoint-url "$s3_endpoint"} "$@"; }

# decrypt NAME reads an encrypted backup to its end, so it finds any damage. It extracts a tar archive in the same pass,
# but the files are used only if both age and tar have succeeded.
decrypt() {
    local reader status=0
    read_hex 0
    [[ $hex == 6167652d ]] || return 0 # "age-"
    command -v age >/dev/null || die "$1 is encrypted with age, which this machine lacks"
    find_key || die "$1 is encrypted, but $age_identity is missing: pass the file with the private key as --age-identity"
    echo "Decrypting $1."
    mkfifo "$scratch/.plaintext" || die "cannot write to ${scratch%/*}"
    store_plaintext <"$scratch/.plaintext" 3<&- 4>&- &
    reader=$!
    run_age "$snapshot" "$scratch/.plaintext" || status=$?
    wait "$reader" || status=$?
    ((status == 0)) ||
        die "cannot decrypt $1 into ${scratch%/*}: it is damaged, the disk is full, or $age_identity is the wrong key." \
            "A backup from before a change of the key needs the old one as --age-identity. Nothing was changed."
    if [[ -d $scratch/.archive ]]; then use_extracted_snapshot "$1"; else replace_snapshot "$scratch/.decrypted"; fi
}

# store_plaintext extracts its input if that is a tar archive, and otherwise copies it to a file.
store_plaintext() {
    local snapshot=$scratch/.header
    dd of="$snapshot" bs=1 count=512 2>/dev/null || return # head may consume more than it prints
    if is_tar; then
        mkdir "$scratch/.archive" && cat "$snapshot" - | extract_archive
    else
        cat "$snapshot" - >"$scratch/.decrypted"
    fi
}

# extract_archive also reads the padding at which tar stops, so that age can verify the end of the file.
extract_archive() { tar -xf - -C "$scratch/.archive" && cat >/dev/null; }

# replace_snapshot FILE frees the space of this run's former copy.
replace_snapshot() {
    [[ $snapshot != "$scratch"/* ]] || rm -f "$snapshot"
    snapshot=$1
}

# backup_setting NAME prints a value of backup.conf, if that file is next to the script.
backup_setting() {
    sed -En "s/[[:space:]]+(#.*)?\$//; s/^$1=//p" "$(dirname "$(readlink -f "$0")")/backup.conf" 2>/dev/null | tail -n 1 | tr -d "\"'" || true
}

# check_backup_tools also reads the settings of backup.sh, because only they name the real destination.
check_backup_tools() {
    local program endpoint
    [[ $(backup_setting destination) != s3://* ]] || backups_in_s3=yes
    endpoint=$(backup_setting s3_endpoint)
    if [[ $endpoint && $endpoint != "$s3_endpoint" ]]; then
        problems+=("the facts lack the s3_endpoint of backup.conf: in cluster.yaml, set s3.endpoints and a bucket in backup-job.files, and run 'firedrill runbook update'")
    fi
    for program in ${has_backup_job:+gzip tar} ${backups_in_s3:+aws} ${backups_use_age:+age}; do
        command -v "$program" >/dev/null || problems+=("this machine: $program is missing, so the script may be unable to read a backup")
    done
}

# unpack NAME sets snapshot to the snapshot inside a compressed file or a tar archive.
unpack() {
    local program=''
    read_hex 0
    case $hex in
        1f8b*) program='gzip' ;;
        425a68*) program='bzip2' ;;
        fd377a58) program='xz' ;;
        28b52ffd) program='zstd' ;;
    esac
    if [[ $program ]] && command -v "$program" >/dev/null; then
        echo "Unpacking $1 with $program."
        run_here "$snapshot" "$scratch/.unpacked" "$program" -dc || die "$program cannot unpack $1 into ${scratch%/*}"
        replace_snapshot "$scratch/.unpacked"
    elif [[ $program ]]; then
        die "$1 is compressed with $program, which this machine lacks"
    fi
    if is_tar; then
        mkdir "$scratch/.archive"
        run_here "$snapshot" /dev/null tar -xf - -C "$scratch/.archive" || die "tar cannot unpack $1 into ${scratch%/*}"
        use_extracted_snapshot "$1"
    fi
    is_snapshot "$snapshot" || die "$1 is not a complete etcd snapshot: it may be truncated, encrypted, or a copy of member/snap/db"
}

# use_extracted_snapshot NAME sets snapshot to the only one among the files of an archive.
use_extracted_snapshot() {
    local file found=()
    while IFS='' read -r file; do
        ! is_snapshot "$file" || found+=("$file")
    done < <(find "$scratch/.archive" -type f ! -name files.tar.gz)
    ((${#found[@]} == 1)) || die "$1 must contain exactly one snapshot, but has ${#found[@]}"
    replace_snapshot "${found[0]}"
    [[ ! -f $scratch/.archive/files.tar.gz ]] || has_host_files=yes
}

is_tar() {
    read_hex 257
    [[ $hex == 75737461 ]] # "ustar"
}

# read_hex OFFSET sets hex to four bytes of the snapshot.
read_hex() { hex=$(od -An -tx1 -j "$1" -N 4 "$snapshot" 2>/dev/null | tr -d ' \n') || true; }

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
