# Reads and writes the files at the destination.

partial_file='' test_archive=''

is_in_s3() { [[ $destination == s3://* ]]; }

run_s3() { aws ${s3_endpoint:+--endpoint-url "$s3_endpoint"} s3 "$@"; }

list_destination() { if is_in_s3; then run_s3 ls "$destination/" | names_in_s3; else ls -A "$destination/"; fi; }

# print_stored NAME
print_stored() { if is_in_s3; then run_s3 cp --only-show-errors "$destination/$1" -; else cat "$destination/$1"; fi; }

# remove_stored NAME...
remove_stored() {
    local name filters=()
    if is_in_s3; then
        for name; do filters+=(--include "$name"); done
        run_s3 rm --only-show-errors --recursive "$destination/" --exclude '*' "${filters[@]}"
    else
        (cd "$destination" && rm -- "$@")
    fi
}

# The job never creates the directory, because its absence means that the storage is not mounted.
check_destination() {
    local type
    if is_in_s3; then
        command -v aws >/dev/null || die "aws is missing: install Amazon's command line client"
        return
    fi
    [[ -d $destination ]] || die "$destination is missing: mount the storage, and create that directory"
    [[ $require_mount != no ]] || return 0
    type=$(stat --file-system --format %T "$destination/.")
    case $type in
        ext* | xfs | btrfs | zfs | f2fs | tmpfs | ramfs | overlay*)
            die "$destination is on a local file system ($type), and would be lost with this host: mount the storage, or see require_mount"
            ;;
    esac
}

# The files come first, so that restore.sh can read them without the snapshot.
print_archive() { tar --create --blocking-factor 128 --directory "$staging_dir" --file - files.tar.gz snapshot.db | age "${recipients[@]}"; }

# store NAME COMMAND... stores the output of a command. It gets that name only if it is complete.
store() { if is_in_s3; then store_in_s3 "$@"; else store_in_directory "$@"; fi; }

# aws would complete the upload of a pipe that has broken off, and a move in S3 needs further permissions. So it gets a file.
store_in_s3() { "${@:2}" >"$staging_dir/upload" && run_s3 cp --only-show-errors "$staging_dir/upload" "$destination/$1"; }

store_in_directory() {
    partial_file=$destination/$(hidden_name part)
    rm -f "$partial_file" && "${@:2}" | (umask 022 && dd of="$partial_file" bs=1M conv=excl,fsync status=none) &&
        mv -T "$partial_file" "$destination/$1" && sync_destination
}

# Some network file systems cannot sync a directory. Syncing the whole file system also waits for the writes of others.
sync_destination() { flush "$destination" 2>/dev/null || sync -f "$destination"; }

discard_unfinished_files() {
    [[ -z $partial_file ]] || rm -f "$partial_file" || true
    [[ -z $test_archive ]] || remove_stored "$test_archive" || true
} &>/dev/null

# hidden_name EXTENSION prints the name of a file that belongs to this machine.
hidden_name() { echo ".etcd-$cluster_id-$machine-$host.$1"; }

# publish NAME
publish() {
    store "$1" print_archive || die "cannot write to $destination: check its space and your access. The earlier backups are kept."
    echo "Saved revision $db_revision as $destination/$1."
}

# try_destination FILE does all that a backup does there, with an archive under a hidden name. The file gets its beginning.
try_destination() {
    test_archive=$(hidden_name test)
    [[ $(list_destination) != *"$test_archive"* ]] || try_overwriting # an earlier test could not delete it
    publish "$test_archive"
    print_stored "$test_archive" | { head -c 1M >"$1" && cat >/dev/null; } || die "cannot read from $destination: check your access"
    try_overwriting
    read_history "$test_archive"
    remove_stored "$test_archive" || [[ $keep == all ]] || die "cannot delete from $destination: allow that, or set keep=all"
    test_archive=''
}

try_overwriting() {
    store "$test_archive" echo ||
        die "the job must overwrite its hidden files in $destination: allow that, and lock only the names that begin with etcd-"
}
