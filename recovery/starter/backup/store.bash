# Writes archives to the destination, and removes this host's old ones.
# shellcheck disable=SC2034,SC2154 # the files of the library share their variables

partial_archive=''

is_in_s3() { [[ $destination == s3://* ]]; }

# The job never creates the directory, because its absence means that the storage is not mounted.
check_destination() {
    local path
    if is_in_s3; then
        command -v aws >/dev/null || die "aws is missing: install Amazon's command line client"
        return
    fi
    [[ -d $destination ]] || die "$destination is missing: mount the storage, and create that directory"
    [[ $require_mount != no ]] || return 0
    for path in / /var "$data_dir"; do
        [[ $(stat -Lc %d "$destination/.") != "$(stat -Lc %d "$path" 2>/dev/null)" ]] ||
            die "$destination is on the same disk as $path, and would be lost with this host: mount the storage"
    done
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
            mv -T "$partial_archive" "$destination/$1" && sync -f "$destination"
    fi || die "cannot write to $destination: check its space and your access. The earlier backups are kept."
    partial_archive=''
    echo "Saved revision $db_revision as $destination/$1."
}

discard_partial_archive() {
    [[ $partial_archive ]] || return 0
    if is_in_s3; then run_s3 rm "$partial_archive"; else rm -f "$partial_archive"; fi &>/dev/null || true
}

# prune NAME keeps that archive even if a wrong clock has given it an early name.
prune() {
    local listing old name filters=()
    record_revision
    listing=$(list_directory "$destination" | archives_of "$host") || die "the backup is saved, but $destination cannot be listed"
    mapfile -t old < <(grep -vxF -e "$1" -e '' <<<"$listing" | sort -r | tail -n "+$keep")
    ((${#old[@]})) || return 0

    if is_in_s3; then
        for name in "${old[@]}"; do filters+=(--include "$name"); done
        run_s3 rm --only-show-errors --recursive "$destination/" --exclude '*' "${filters[@]}"
    else
        (cd "$destination" && rm -- "${old[@]}")
    fi || die "the backup is saved, but old ones cannot be removed from $destination"
    echo "Removed ${#old[@]} of this host's old backups."
}

# record_revision fails if etcd has gone back. The backups of a cluster that has lost its data must not displace the good ones.
record_revision() {
    local file=/var/lib/etcd-backup.revision highest=0
    [[ ! -s $file ]] || read -r highest <"$file"
    if [[ $highest =~ ^[0-9]+$ ]] && ((db_revision < highest)); then
        die "etcd has gone back from revision $highest to $db_revision, so no old backup is removed. If that is intended, delete $file."
    fi
    echo "$db_revision" >"$file" || die "the backup is saved, but $file cannot be written"
}
