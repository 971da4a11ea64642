# Builds a member's new data, and puts it in the place of the old.
#
# New and old data stay inside the data directory, because that may be a mount point, a symbolic link or a volume. etcd only logs
# a warning about them (identifyDataDirOrDie in server/etcdmain/etcd.go).

prepare_directory() {
    [[ -z $volume || -z $restarts_etcd ]] || prepare_volume
    [[ -d $data_dir ]] || install -d -m 700 ${user:+-o "$user"} "$data_dir"
    if [[ $user && ! -e $data_dir/member ]] && mountpoint -q "$data_dir"; then
        chown "$user" "$data_dir" # a new file system belongs to root
    fi
}

# report_obstacles is the part of the inspection that is about a new cluster's first requests.
report_obstacles() {
    local authentication stored_alarms
    read_authentication "$db"
    read_stored_alarms "$db"
    report authentication stored_alarms
    [[ $supervisor != systemd ]] || has_tool etcdctl || echo "lacks_etcdctl yes"
}

# The hosts may share a staging directory.
upload_path() { echo "${staging_dir:-$data_dir}/.incoming-$run_id@$host.db"; }

discard_uploads() { rm -f "$data_dir"/.incoming-*.db "${staging_dir:-$data_dir}"/.incoming-*@"$host".db; }

discard_staged_files() {
    discard_uploads
    rm -rf "$data_dir/.staging"
}

prepare_upload() {
    discard_uploads
    install -m 600 /dev/null "$(upload_path)"
    echo "upload_path $(upload_path)"
}

# stage_data INITIAL_CLUSTER BUMP SOURCE. The directory .staging/member exists only when it is complete.
stage_data() {
    local work=$data_dir/.staging/$run_id output
    [[ $3 != snapshot-* || $3 == "$(snapshot_id "$(upload_path)")" ]] || die "the snapshot has changed since it was shown"
    rm -rf "$data_dir/.staging"
    install -d -m 700 "$data_dir/.staging" "$work"
    output=$(run_snapshot_tool snapshot restore "$(upload_path)" --data-dir "$work/new" --name "$name" \
        --initial-advertise-peer-urls "$peer_url" --initial-cluster "$1" --initial-cluster-token "recovery-$run_id" \
        --bump-revision "$2" --mark-compacted 2>&1) ||
        die "cannot restore the snapshot: $(grep -Em 1 '^(Error|panic|fatal)' <<<"$output" || tail -n 3 <<<"$output")"
    chown -R "${owner:---reference=$data_dir/}" "$work/new/member"
    mv -T "$work/new/member" "$data_dir/.staging/member"
    flush "$data_dir/.staging"
    echo "$output" >&2
}

# swap_data KEY=VALUE... records the new cluster, and installs the staged data. It can be repeated after an interruption.
swap_data() {
    local staged=$data_dir/.staging/member upload copy
    [[ -d $staged ]] || die "$staged has been removed"
    keep_origin
    record_replaced_data
    enter_phase swapping restored_source= "$@"

    # If this run is abandoned, its snapshot may be the last copy of the survivor's data.
    upload=$(upload_path)
    if [[ -e $upload ]]; then
        [[ ${record[source]} != survivor-* ]] || copy=${upload/.incoming-/.survivor-}
        update_record "copy=$copy"
        if [[ $copy ]]; then mv "$upload" "$copy"; else rm "$upload"; fi
    fi

    move_data_aside
    if [[ $wal_dir ]]; then
        mkdir -p "$wal_dir"
        cp -a "$staged/wal/." "$wal_dir/"
        flush "$wal_dir" "$wal_dir"/*.wal
    fi
    mv -T "$staged" "$data_dir/member"
    [[ -z $wal_dir ]] || rm -r "$data_dir/member/wal"
    flush "$data_dir" "$data_dir/.staging"
    report_record | grep ^record_replaced_ || true
}

# record_replaced_data passes over data that an unfinished run has installed, unless that has accepted writes.
record_replaced_data() {
    read_database "$db" || return 0
    [[ -z ${record[replaced_directory]} || $db_revision != "${record[restored_revision]}" ]] || return 0
    remove_bump "$data_dir/member"
    update_record "replaced_directory=before-$stamp" "replaced_revision=$db_revision"
}

# keep_origin stores two revisions with restored data that has accepted no write, because the record will describe the next data.
keep_origin() {
    read_database "$db" && [[ $db_revision == "${record[restored_revision]}" ]] || return 0
    echo "$db_revision ${record[source_revision]}" >"$data_dir/member/.origin" || true # the disk may be full
}

# remove_bump MEMBER_DIRECTORY sets db_revision to that of the source, if a recovery has only raised the number.
remove_bump() {
    local restored original
    [[ -f $1/.origin ]] && read -r restored original <"$1/.origin" || return 0
    [[ $restored != "$db_revision" || ! $original =~ ^[0-9]+$ ]] || db_revision=$original
}

move_data_aside() {
    local aside=$data_dir/before-$stamp logs copies
    is_start_blocked || die "$data_dir/proxy has been removed, so etcd may have run since it was stopped"
    require_closed_database
    install -d -m 700 "$aside"
    [[ ! -e $data_dir/member ]] || mv -T "$data_dir/member" "$aside/member"
    if [[ -d $wal_dir ]]; then
        mkdir -p "$aside/member/wal"
        logs=("$wal_dir/" -maxdepth 1 -type f -name '*.wal')
        # mv would delete a file from another disk before its copy is synced.
        find "${logs[@]}" -exec ln -t "$aside/member/wal" {} + 2>/dev/null || find "${logs[@]}" -exec cp -pt "$aside/member/wal" {} +
        mapfile -t copies < <(find "$aside/member/wal")
        flush "$data_dir" "$aside" "$aside/member" "${copies[@]}"
        find "${logs[@]}" -delete
    fi
    rmdir --ignore-fail-on-non-empty "$aside"
}

# report_database_size DIRECTORY. The directory is relative to the data directory, here and below.
report_database_size() {
    [[ -e $data_dir/$1/member/snap/db ]] || die "$data_dir/$1 has no database"
    echo "database_bytes $(stat -Lc %s "$data_dir/$1/member/snap/db")"
}

# print_database FILE prints a database in data_dir and its SHA-256 sum in binary, which is etcd's format for a snapshot.
print_database() {
    local file=$data_dir/$1 size sum
    exec 9<"$file"
    flock --shared --wait 10 9 || die "etcd has $file open"
    size=$(stat -Lc %s "$file")
    ((size % 512 != 32)) || size=$((size - 32)) # a database that was copied from a snapshot may still have its old sum
    head -c "$size" "$file" &
    sum=$(head -c "$size" "$file" | sha256sum | cut -c 1-64 | sed 's/../\\x&/g')
    wait $!
    printf %b "$sum"
}
