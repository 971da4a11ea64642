# The inspection of a host. Nothing here changes it.

# inspect_host [TARGET...]. A host that will join the cluster may have a new address, so its own settings count.
inspect_host() {
    set +e +o pipefail
    local program lacks is_empty_host='' is_default_etcd=''
    echo "machine $HOSTNAME, at $(hostname -I 2>/dev/null)"
    for program in cksum curl dd df du find grep install mountpoint od sed sha256sum stat sync tr wc xargs; do
        command -v "$program" >/dev/null || problem "$program is missing: install it"
    done
    report data_dir supervisor
    report_record

    read_settings
    ! is_empty || is_empty_host=yes
    if [[ $is_empty_host && $has_archives ]]; then check_empty_host; else check_installation "$@"; fi
    check_disks
    ! runs_default_etcd || is_default_etcd=yes
    probe
    [[ $state != empty ]] || note "etcd runs without your settings, as after the installation of a package"
    if [[ $state == unknown && $lacks && $has_archives ]]; then
        problem "the etcd that runs here may have data, so the host is not empty. If it is not a member, stop it: a recovery can then use the archive."
    fi
    check_data_files
    [[ -z $restores_data ]] || report_obstacles
    report_other_data
    [[ $supervisor == kubelet && ! -f $manifest ]] || check_tools # the manifest names their image
    return 0
}

# check_installation [TARGET...] follows read_settings.
check_installation() {
    "check_$supervisor"
    check_api_server
    check_settings
    if is_among "$host" "$@"; then
        adopt_settings
        check_join
    fi
    check_certificates
}

nearest_directory() { if [[ -d $1 ]]; then echo "$1/"; else nearest_directory "$(dirname "$1")"; fi; }

# disk COLUMNS PATH
disk() {
    local path=$2 table
    [[ -d $path ]] || path=$(nearest_directory "$path")
    table=$(df -B 1M --output="$1" "$path/") && echo "${table#*$'\n'}"
}

used_mib() {
    local table
    { table=$(du -csm "$@"); } 2>/dev/null
    table=${table##*$'\n'}
    echo "${table%%[!0-9]*}"
}

check_disks() {
    local path free device mount
    for path in $mount_points; do
        mountpoint -q "$path" || problem "$path is not mounted: mount it, or remove it from the fact mount_points"
    done
    for path in "$data_dir"/member{,/snap,/wal}; do
        if [[ $restarts_etcd && -d $path ]] && mountpoint -q "$path"; then problem "$path is a mount point, so it cannot be replaced"; fi
    done
    [[ -w $(nearest_directory "$data_dir") ]] || problem "the file system of $data_dir is read-only"

    read -r free device mount <<<"$(disk avail,source,target "$data_dir")"
    note "$data_dir is on $device, with $free MiB free"
    if [[ $restarts_etcd ]]; then
        free=$((free + $(used_mib "$data_dir/.staging" "$data_dir"/.incoming-*.db))) # these are this run's, or will be deleted
        if [[ -d $wal_dir && $(disk target "$wal_dir") != "$mount" ]]; then
            free=$((free - $(used_mib "$wal_dir/"))) # the old log will move to this disk
        fi
    fi
    echo "free_mib $((free > 0 ? free : 0))"

    [[ $staging_dir ]] || return 0
    if [[ ! -d $staging_dir || ! -w $staging_dir ]]; then
        problem "the staging directory $staging_dir is missing or read-only"
    elif [[ $(stat -Lc %d "$staging_dir") != "$(stat -Lc %d "$(nearest_directory "$data_dir")")" ]]; then
        echo "staging_mib $(($(disk avail "$staging_dir")))"
    fi
}

# check_data_files finds what would keep a running etcd from starting again.
check_data_files() {
    local logs=("$log_dir"/*.wal)
    [[ ! -e ${logs[0]} ]] || echo "has_log yes"
    if is_start_blocked; then
        echo "is_blocked yes"
        [[ ${record[phase]} ]] || defect "$data_dir/proxy keeps etcd from starting: delete it"
    fi
    [[ $state == serving ]] || return 0
    if [[ ! -e ${logs[0]} ]]; then
        defect "$log_dir has no log, so etcd cannot start again: replace this member, or correct the fact wal_dir"
        return
    fi
    etcd_may -w "$data_dir" "${db%/*}" "$db" "$log_dir" "${logs[-1]}" || defect "the user $user cannot write to $denied: correct the owner"
}

# report_other_data lists the databases that recoveries have staged or kept.
report_other_data() {
    local file directory kept kept_revision=0 copy copy_revision=0
    if read_database "$data_dir/.staging/member/snap/db"; then
        echo "staged_revision $db_revision"
    fi
    for file in "$data_dir"/before-*/member/snap/db "$data_dir"/.survivor-*.db ${staging_dir:+"$staging_dir"/.survivor-*.db}; do
        [[ -e $file ]] || continue
        read_database "$file" || db_revision='?' member_names=''
        note "a recovery has kept ${file%/member/snap/db}: revision $db_revision, members ${member_names:-?}," \
            "$(used_mib "$file") MiB, written $(date -u -r "$file" '+%F %T UTC')"
        if [[ $db_revision != '?' && $file =~ /(before-[^/]*)/member/snap/db$ ]]; then
            directory=${BASH_REMATCH[1]}
            remove_bump "${file%/snap/db}"
            echo "${directory}_revision $db_revision"
            ((db_revision <= kept_revision)) || kept=$directory kept_revision=$db_revision
        elif [[ $db_revision != '?' && $file == *.db ]] && ((db_revision > copy_revision)); then
            copy=$file copy_revision=$db_revision
        fi
    done
    report kept kept_revision copy copy_revision
}

# try_ports URL... reports the URLs at which something listens.
try_ports() {
    local url address
    printf answering
    for url; do
        address=${url#*//}
        # shellcheck disable=SC2016 # the inner bash expands it
        timeout "${port_seconds:-2}" bash -c ': <"/dev/tcp/${0//[][]/}/$1"' "${address%:*}" "${address##*:}" 2>/dev/null && printf ' %s' "$url" &
    done
    wait
    echo
}
