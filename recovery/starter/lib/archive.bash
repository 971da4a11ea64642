# Puts settings and certificates from the archives of backup.sh onto empty machines. Each host has its own archives.
# shellcheck disable=SC2034,SC2154 # the files of the library share their variables

# set_up_empty_hosts ARCHIVE reads the files of all such hosts before it changes one.
set_up_empty_hosts() {
    local named_archive=$1 host empty scheduled
    [[ $has_host_files ]] || return 0
    review_empty_hosts
    ((${#empty[@]})) || return 0
    review_again review_empty_hosts

    unfinished="The recovery is unfinished, and etcd cannot start on ${empty[*]}."
    step "${empty[*]}" block_start installing
    start_jobs "${empty[*]}" upload_host_files
    await_jobs "$timeout" "the copy"
    ((${#failed_hosts[@]} == 0)) || fail_step "copying the settings"
    run_on_hosts "${empty[*]}" install_host_files "$(host_files_path)" "${scheduled[*]}"
    for host in "${empty[@]}"; do sed "s/^/$host: /" "$scratch/$host.out"; done
    ((${#failed_hosts[@]} == 0)) || fail_step "installing the settings"
    inspect
    show_data
}

# review_empty_hosts sets empty, and asks whether to set those hosts up.
review_empty_hosts() {
    local host others=()
    empty=()
    step "${usable[*]}" report_if_empty
    for host in "${hosts[@]}"; do
        if [[ ${seen[$host,is_empty]:-} ]]; then empty+=("$host"); else others+=("$host"); fi
    done
    ((${#empty[@]})) || return 0

    check_fencing
    require_no_problems "${others[@]}"
    refuse_working_cluster "${hosts[@]}"
    confirm_foreign_source
    for host in "${empty[@]}"; do
        [[ -e $scratch/$host.files.tar.gz ]] || fetch_host_files "$host" "$named_archive"
    done
    claim "${hosts[@]}"
    choose_scheduled_hosts
    say "These files include private keys, and commands that run as root. Check that the machines are yours, and that you trust the storage."
    confirm "Put the missing settings and certificates onto ${empty[*]}?"
}

# choose_scheduled_hosts sets scheduled to the empty hosts whose backup job will run. That of version 3 cannot tell its own
# backups from those of another cluster, so on a copy it would remove those of production.
choose_scheduled_hosts() {
    local host job
    scheduled=()
    if [[ $omits_backup_job ]]; then
        say "The backup job will not be scheduled on ${empty[*]}."
        return
    fi
    for host in "${empty[@]}"; do
        job=$(tar -xzOf - ./opt/etcd-backup/backup.sh <"$scratch/$host.files.tar.gz" 2>/dev/null) || true
        if [[ $job == *'backup/backup.sh, version 3.'* ]]; then
            warn "$host will take NO backups until you run install-backup.sh, because its archive has an old job that can remove those of another cluster."
        else
            scheduled+=("$host")
        fi
    done
    ((${#scheduled[@]} == 0)) ||
        say "The backup job will be scheduled on ${scheduled[*]}, with the destination and the credentials in the archives. To prevent that, pass --no-backup-job."
}

# fetch_host_files HOST ARCHIVE reads only the beginning of the host's archive. age authenticates each 64 KiB before it prints them,
# so the errors about the missing rest do not matter if the files are complete.
fetch_host_files() {
    local archive files=$scratch/$1.files.tar.gz
    choose_archive "$1" "$2"
    echo "$1 lacks settings or certificates, and gets them from $archive."
    fetch_beginning "$archive" $((16 << 20))
    run_age "$scratch/beginning" "$scratch/beginning.tar" 2>"$scratch/age.errors" || true
    tar -xOf - files.tar.gz <"$scratch/beginning.tar" >"$files" 2>/dev/null || true
    if [[ ! -s $files ]] || ! gzip -t "$files" 2>/dev/null; then
        head -n 1 "$scratch/age.errors" >&2
        die "$archive is damaged or unreadable, or needs another key. Move it away to use an earlier one. Nothing was changed."
    fi
}

# choose_archive HOST ARCHIVE sets archive to the host's last one up to the same hour, or else to its first.
# Later files may not fit the snapshot, as after a change of Kubernetes' encryption key. It prefers those of the same cluster ID.
choose_archive() {
    local named=${2##*/} candidate candidates='' chosen='' hour=etcd-YYYYMMDDTHH
    local directory=${2%"$named"}
    archive=$2
    [[ -z $(archives_of "$1" <<<"$named") ]] || return 0

    directory=${directory:-./}
    [[ -e $scratch/listing ]] || fetch_listing "${directory%/}"
    ! parse_archive_name "$named" || candidates=$(archives_of "$1" "$archive_cluster" <"$scratch/listing")
    for candidate in ${candidates:-$(archives_of "$1" <"$scratch/listing")}; do
        [[ $chosen && ${candidate:0:${#hour}} > ${named:0:${#hour}} ]] || chosen=$candidate
    done
    [[ $chosen ]] ||
        die "$1 lacks settings or certificates, and $directory has no etcd-*-$1.tar.age: put one there, or pass --without $1. Nothing was changed."
    archive=$directory$chosen
    [[ $candidates ]] || warn "$chosen may be from another cluster than the snapshot: its name has another cluster ID."
    [[ ${chosen%%T*} == "${named%%T*}" ]] || warn "$chosen is from another day than the snapshot, so its certificates and keys may not fit."
}

host_files_path() { echo "/run/etcd-recovery-$run_id"; }

# shellcheck disable=SC2016 # the host expands it
upload_host_files() { as_root "$1" sh -c 'mkdir -m 700 "$0" && cat >"$0/files.tar.gz"' "$(host_files_path)" <"$scratch/$1.files.tar.gz"; }
