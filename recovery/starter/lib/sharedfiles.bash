# Compares the files that empty hosts would get with those that belong to the data, which are called the reference.
#
# The members take turns, so a key that all share may have changed between two archives. Many files rightly differ between hosts,
# though. So a file counts only if two hosts have had the same content in it, and it has changed between the two times.
#
# A version is the files of one host at one time. $versions/HOST/NAME.sums has their checksums, and $versions/HOST/NAME has the
# files themselves if they come from an archive.

# compare_shared_files names the files that differ, and adds a doubt for their host.
compare_shared_files() {
    local versions=$scratch/versions reference reference_host reference_time reference_sums host files
    choose_reference || return 0
    collect_versions
    if [[ ! -s $reference_sums ]]; then
        warn "The files for ${empty[*]} were not compared with $reference. The data may need a different key than they have."
        return
    fi

    list_shared_paths >"$versions/shared"
    for host in "${empty[@]}"; do
        files=$(list_differing_files "$host")
        [[ $files ]] || continue
        warn "These files for $host, from ${archive_of[$host]}, differ from $reference:"$'\n'"$files"
        seen["$host,doubts"]+="the data may need other files than its archive has, such as Kubernetes' encryption key. "
        seen["$host,doubts"]+="Name a different archive, or replace them after the installation, before you answer the next question."$'\n'
        [[ -z $reference_time ]] || say "To extract the files of an archive, run: $how_to_extract" >&2
    done
}

# choose_reference fails if the data has no files, as with a plain snapshot. reference_time is empty for a host's present files.
choose_reference() {
    local host name archive_time archive_revision archive_cluster archive_host
    if [[ $has_host_files ]]; then
        identify_restored_archive
        return
    fi
    [[ -z $snapshot ]] || return

    for host in ${survivor:-${contact:-}} "${usable[@]}"; do
        ! is_among "$host" "${empty[@]}" || continue
        reference="those on $host" reference_host=$host reference_time='' reference_sums=$versions/$host/present.sums
        return 0
    done

    # The survivor has kept only its data, and no host has files.
    name=$(for host in "${empty[@]}"; do echo "${archive_of[$host]##*/}"; done | LC_ALL=C sort | tail -n 1)
    parse_archive_name "$name"
    reference="those in $name" reference_host=$archive_host reference_time=$archive_time reference_sums=$versions/$archive_host/new.sums
}

# identify_restored_archive makes it the reference. If it was renamed, its content has its host and its time.
identify_restored_archive() {
    local files=$scratch/.archive/files.tar.gz
    if ! parse_archive_name "${source_name##*/}"; then
        archive_host=$(tar -xzOf "$files" ./opt/etcd-backup/facts.bash | sed -n "s/^host='\([[:alnum:]][[:alnum:]_.-]*\)'\$/\1/p") || true
        read_modification_time "$files"
    fi
    reference="those in $source_name" reference_host=$archive_host reference_time=$archive_time
    reference_sums=$versions/$archive_host/restored.sums
    [[ -z $archive_host ]] || add_version "$archive_host" restored "$files"
}

# collect_versions reads an archive and the present files of each host, and the reference's host at each empty host's time.
collect_versions() {
    local host archive named_archive=$named_archive
    [[ -z $has_host_files ]] || named_archive=$source_name
    for host in "${hosts[@]}" "${left_out[@]}"; do
        if is_among "$host" "${empty[@]}"; then
            add_version "$host" new "$scratch/$host.files.tar.gz"
            ! find_counterpart "${archive_of[$host]}" || try_version "$reference_host" "like-$host" "$archive"
        elif [[ -e $scratch/$host.archive ]]; then
            add_version "$host" saved "$scratch/$host.files.tar.gz"
        elif find_archive_of "$host" 2>/dev/null; then
            try_version "$host" saved "$archive"
        fi
    done
    add_present_versions
}

# find_counterpart ARCHIVE sets archive to the nearest one of the reference's host such that ARCHIVE lies between it and the reference.
find_counterpart() {
    local name time cluster chosen='' places archive_time archive_revision archive_cluster archive_host
    parse_archive_name "${1##*/}"
    time=$archive_time cluster=$archive_cluster places=("$(directory_of "$1")" "${destinations[@]}")
    list_directory "${places[0]}"
    for name in $(all_names "${places[@]}" | archives_of "$reference_host" "$cluster"); do
        parse_archive_name "$name"
        if is_after_reference "$time"; then
            [[ $chosen || $archive_time < $time ]] || chosen=$name
        else
            [[ $archive_time > $time ]] || chosen=$name
        fi
    done
    [[ $chosen ]] && archive=$(path_of "$chosen" "${places[@]}")
}

# is_after_reference TIME
is_after_reference() { [[ $reference_time && $1 > $reference_time ]]; }

# try_version HOST NAME ARCHIVE waits only briefly for the storage, because the recovery does not need this archive.
try_version() {
    local timeout=10
    if (trap stop_jobs EXIT && fetch_archived_files "$3" "$scratch/version.tar.gz") &>/dev/null; then
        add_version "$1" "$2" "$scratch/version.tar.gz"
    else
        echo "$3 is left out of the comparison of the files, because it was not read within $timeout s."
    fi
}

# add_version HOST NAME FILES.TAR.GZ
add_version() {
    local root=$versions/$1/$2 paths
    mkdir -p "$root"
    tar -xzf "$3" -C "$root" 2>/dev/null || warn "Some files of $1 cannot be unpacked on this machine, so they were not compared."
    chmod -R u+rwX "$root"
    mapfile -t paths < <(cd "$root" && find . ! -type d)
    (cd "$root" && print_checksums "${paths[@]}") >"$root.sums"
}

# add_present_versions asks the hosts that keep their files about each path that an archive has.
add_present_versions() {
    local host paths keeping=()
    mapfile -t paths < <(cut -d ' ' -f 3- "$versions"/*/*.sums | LC_ALL=C sort -u)
    for host in "${usable[@]}"; do is_among "$host" "${empty[@]}" || keeping+=("$host"); done
    start_jobs "${keeping[*]}" print_checksums_on
    await_jobs 20 "the comparison of the files"
    for host in "${keeping[@]}"; do
        if is_among "$host" "${failed_hosts[@]}"; then
            warn "The present files were not compared on $host: $(last_error "$host")"
        else
            mkdir -p "$versions/$host"
            cp "$scratch/$host.out" "$versions/$host/present.sums"
        fi
    done
}

# print_checksums_on HOST sends the paths on standard input, because they may be too long for a command line.
# shellcheck disable=SC2016 # the host expands it
print_checksums_on() {
    local program
    program=$(declare -f print_checksums && declare -p paths)
    as_root "$1" bash -c 'eval "$(cat)" && cd / && print_checksums "${paths[@]}"' <<<"$program"
}

# print_checksums PATH... prints "CHECKSUM SIZE PATH" for those that exist. The content of a link is its target.
print_checksums() {
    local path files=()
    for path; do
        if [[ -L $path ]]; then
            echo "$(readlink "$path" | cksum) $path"
        elif [[ -f $path ]]; then
            files+=("$path")
        fi
    done
    ((${#files[@]} == 0)) || cksum "${files[@]}"
}

# list_shared_paths prints the files in which two hosts have had the same content.
list_shared_paths() {
    local directory
    for directory in "$versions"/*/; do
        LC_ALL=C sort -u "$directory"*.sums
    done | LC_ALL=C sort | LC_ALL=C uniq -d | cut -d ' ' -f 3-
}

# list_differing_files HOST prints the files of the reference that the host would lack, or have with a different content.
list_differing_files() {
    local line path new=$versions/$1/new
    { grep -vxFf "$new.sums" "$reference_sums" || true; } | LC_ALL=C sort -k 3 | while IFS='' read -r line; do
        path=${line#* * }
        if describes_machine "${path#.}" || [[ $path == ./opt/etcd-backup/* ]]; then continue; fi # no data needs them
        if [[ $1 != "$reference_host" ]]; then
            grep -qxF -- "$path" "$versions/shared" || continue
            has_host_had_both "$1" "$path" "$line" || has_changed_between "$1" "$path" "$line" || continue
        fi
        if [[ -e $new/$path || -L $new/$path ]]; then echo "  ${path#.}"; else echo "  ${path#.} (missing)"; fi
    done
}

# has_host_had_both HOST PATH REFERENCE_LINE reports whether some host has changed from one of the two contents to the other, as when
# a key is replaced on one host after another.
has_host_had_both() {
    local directory own_line
    own_line=$(cd "$versions/$1/new" && print_checksums "$2")
    [[ $own_line ]] || return
    for directory in "$versions"/*/; do
        if grep -qxF -- "$3" "$directory"*.sums && grep -qxF -- "$own_line" "$directory"*.sums; then return 0; fi
    done
    return 1
}

# has_changed_between HOST PATH REFERENCE_LINE reports whether a file may have changed between the host's archive and the reference.
# A copied file can keep an old modification time, so that time counts only if the reference's host has no archive to show it.
has_changed_between() {
    local counterpart=$versions/$reference_host/like-$1.sums newer_file older_time archive_time archive_revision archive_cluster archive_host
    if [[ -s $counterpart ]]; then
        ! grep -qxF -- "$3" "$counterpart"
        return
    fi

    parse_archive_name "${archive_of[$1]##*/}"
    if is_after_reference "$archive_time"; then
        newer_file=$versions/$1/new/$2 older_time=$reference_time
        [[ -e $newer_file || -L $newer_file ]] || return # the host may never have had it
    elif [[ $reference_time ]]; then
        newer_file=${reference_sums%.sums}/$2 older_time=$archive_time
    else
        newer_file=$reference_host:${2#.} older_time=$archive_time
    fi
    ! is_older_than "$newer_file" "$older_time" </dev/null &>/dev/null
}

# is_older_than FILE TIME fails if that is not known.
is_older_than() (
    read_modification_time "$1"
    [[ $archive_time != 0 && $archive_time < $2 ]]
)
