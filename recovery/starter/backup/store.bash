# Writes archives to the destination, and removes this host's old ones.
# shellcheck disable=SC2034,SC2154 # the files of the library share their variables

partial_archive=''

is_in_s3() { [[ $destination == s3://* ]]; }

run_s3() { aws ${s3_endpoint:+--endpoint-url "$s3_endpoint"} s3 "$@"; }

list_destination() { if is_in_s3; then run_s3 ls "$destination/" | names_in_s3; else ls -A "$destination/"; fi; }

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

# publish NAME gives an archive its name only when it is complete. aws would also complete an upload whose input has broken off.
publish() {
    partial_archive=$destination/.etcd-$host.part
    if is_in_s3; then
        print_archive | run_s3 cp --only-show-errors - "$partial_archive" && run_s3 mv --only-show-errors "$partial_archive" "$destination/$1"
    else
        rm -f "$partial_archive" && print_archive | (umask 022 && dd of="$partial_archive" bs=1M conv=excl,fsync status=none) &&
            mv -T "$partial_archive" "$destination/$1" && sync_destination
    fi || die "cannot write to $destination: check its space and your access. The earlier backups are kept."
    partial_archive=''
    echo "Saved revision $db_revision as $destination/$1."
}

# Some network file systems cannot sync a directory. Syncing the whole file system also waits for the writes of others.
sync_destination() { sync "$destination" 2>/dev/null || sync -f "$destination"; }

discard_partial_archive() {
    [[ $partial_archive ]] || return 0
    if is_in_s3; then run_s3 rm "$partial_archive"; else rm -f "$partial_archive"; fi &>/dev/null || true
}

# prune NAME keeps that archive even if a wrong clock has given it an early name.
prune() {
    local listing old name filters=()
    listing=$(list_destination) || die "the backup is saved, but $destination cannot be listed"
    record_revision "$listing"
    mapfile -t old < <(archives_of "$host" <<<"$listing" | grep -vxF -- "$1" | sort -r | tail -n "+$keep")
    ((${#old[@]})) || return 0

    if is_in_s3; then
        for name in "${old[@]}"; do filters+=(--include "$name"); done
        run_s3 rm --only-show-errors --recursive "$destination/" --exclude '*' "${filters[@]}"
    else
        (cd "$destination" && rm -- "${old[@]}")
    fi || die "the backup is saved, but old ones cannot be removed from $destination"
    echo "Removed ${#old[@]} of this host's old backups."
}

# record_revision LISTING fails if etcd has gone back, because the backups of a cluster that has lost its data must not displace the
# good ones. Its file is at the destination, so that it outlives this host.
record_revision() {
    local file=$destination/.etcd-$host.revision highest=0
    if grep -qxF -- "${file##*/}" <<<"$1"; then
        highest=$(if is_in_s3; then run_s3 cp "$file" -; else cat "$file"; fi) || die "the backup is saved, but $file cannot be read"
    fi
    if [[ ! $highest =~ ^[0-9]+$ ]] || ((db_revision < highest)); then
        die "etcd has gone back from revision $highest to $db_revision, so no old backup is removed. If that is intended, delete $file."
    fi
    if is_in_s3; then run_s3 cp --only-show-errors - "$file"; else write_file "$file"; fi <<<"$db_revision" ||
        die "the backup is saved, but $file cannot be written"
}

write_file() { rm -f "$1.part" && dd of="$1.part" conv=excl,fsync status=none && mv -T "$1.part" "$1"; }
