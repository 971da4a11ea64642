# Puts settings and certificates from the archives of backup.sh onto empty machines. Each host has its own archives.

chosen_archive=''        # the value of --archive
declare -A archive_of=() # the archive whose files were fetched, by host
how_to_extract='age --decrypt --identity KEY ARCHIVE | tar -xO files.tar.gz | tar -xz'

# set_up_empty_hosts [SNAPSHOT] reads and checks the files of all such hosts before it changes one.
set_up_empty_hosts() {
    local named_archive=$chosen_archive host empty scheduled pairs=()
    [[ $named_archive || -z $has_host_files ]] || named_archive=${1:-}
    [[ -z $has_host_files ]] || show_changed_files "$1"
    review_empty_hosts
    ((${#empty[@]})) || refuse_unused_archive
    ((${#empty[@]})) || return 0
    review_again review_empty_hosts
    ((${#empty[@]})) || return 0

    send_files "${empty[*]}" files.tar.gz
    require_fitting_files

    unfinished="The recovery is unfinished, and etcd cannot start on ${empty[*]}."
    step "${empty[*]}" block_start installing
    for host in "${empty[@]}"; do pairs+=("$host" "${archive_of[$host]##*/}"); done
    run_on_hosts "${empty[*]}" install_host_files "${scheduled[*]}" "${pairs[@]}"
    for host in "${empty[@]}"; do sed "s/^/$host: /" "$scratch/$host.out"; done
    ((${#failed_hosts[@]} == 0)) || fail_step "installing the settings"
    unfinished+=" If the files are wrong, name a different archive: its files will replace them."
    inspect
    show_data
}

# show_changed_files ARCHIVE is about the hosts that keep their files. Old data may need old keys. It waits only briefly for the storage.
show_changed_files() {
    local named_archive=$1 host compared=()
    for host in "${usable[@]}"; do
        [[ -z ${seen[$host,lacks]:-} ]] || continue
        if (trap stop_jobs EXIT && fetch_host_files "$host" 10) &>/dev/null; then
            compared+=("$host")
        else
            echo "The files of $host were not compared, because its archive is missing, or was not read within 10 s."
        fi
    done
    list_changed_files "${compared[*]}" 'Contents differ|Size differs|Symlink differs|File type differs|Warning: Cannot stat' || return 0
    echo "The restore does not change these files. The data may need an old one, such as Kubernetes' encryption key. To extract them, run:"
    echo "  $how_to_extract"
}

# list_changed_files HOSTS PATTERN prints the files that tar reports with one of these messages, and fails if there is none.
list_changed_files() {
    local host status=1 timeout=20
    start_jobs "$1" compare_host_files "$2"
    await_jobs "$timeout" "the comparison of the files"
    for host in $1; do
        ! is_among "$host" "${failed_hosts[@]}" || warn "The files of $host were not compared: $(last_error "$host")"
        [[ -s $scratch/$host.out ]] || continue
        warn "These files of $host differ from those in $(<"$scratch/$host.archive"):"$'\n'"$(sed 's/^/  /' "$scratch/$host.out")"
        status=0
    done
    return "$status"
}

# shellcheck disable=SC2016 # the host expands it
compare_host_files() {
    as_root "$1" sh -c 'LC_ALL=C tar -dzf - -C / 2>&1 | sed -En "s,^(tar: )?\.(/.*): ($0).*,\2,p"' "$2" <"$scratch/$1.files.tar.gz"
}

# refuse_unused_archive accepts the repetition of an interrupted run, which has installed the files already.
refuse_unused_archive() {
    local host archive
    [[ $chosen_archive ]] || return 0
    for host in "${usable[@]}"; do
        [[ ${seen[$host,record_unfinished]:-} != "$command_line" ]] || return 0
        if [[ ${seen[$host,record_archive]:-} ]] && find_archive_of "$host" && [[ ${archive##*/} == "${seen[$host,record_archive]}" ]]; then
            return 0
        fi
    done
    die "--archive applies to no host, because none is empty. To replace the files of a host, stop its etcd, and move its certificates away." \
        "Otherwise omit --archive. Nothing was changed."
}

# review_empty_hosts sets empty, and asks whether to set those hosts up.
review_empty_hosts() {
    local host involved occupied
    find_empty_hosts
    ((${#empty[@]})) || return 0

    if [[ $restores_data ]]; then
        [[ -z $survivor ]] || use_survivor
        require_usable_source "${hosts[@]}"
        involved=("${hosts[@]}")
    else
        require_cluster_to_join
        involved=("${others[@]}" "${joining[@]}")
    fi
    for host in "${empty[@]}"; do
        [[ ${archive_of[$host]:-} ]] || fetch_host_files "$host"
        [[ -z ${seen[$host,address_doubt]:-} ]] || warn "$host: ${seen[$host,address_doubt]}"
    done
    list_changed_files "${empty[*]}" 'Contents differ|Size differs|Symlink differs' || true
    confirm_losses_first
    claim "${involved[@]}"
    choose_scheduled_hosts
    say "These files include private keys, and commands that run as root. Check that the machines are yours, and that you trust the storage."
    say "Files that differ on the machines are moved aside, and an etcd that runs there is stopped."
    confirm "Install the settings and certificates from the archives on ${empty[*]}, and replace the files that differ?"
}

# confirm_losses_first precedes the installation, which replaces files and keeps etcd from starting.
confirm_losses_first() {
    local host
    if ((${#occupied[@]})); then
        say "To keep that data, answer no, put the missing files back or correct the settings, and start etcd." >&2
        confirm "Do you want to treat ${occupied[*]} as empty, despite the data?" anyway
    fi
    if [[ $restores_data ]]; then
        confirm_replaced_data "${hosts[@]}"
        ((${#occupied[@]} == 0)) || confirm_newer_copies "$source_name" "$source_revision"
    else
        for host in "${occupied[@]}"; do confirm_target "$host"; done
    fi
}

# find_empty_hosts sets empty. It includes a host to which an unfinished run has given the files of a different archive.
# It sets occupied to those that lack files, but have data.
find_empty_hosts() {
    local host archive candidates=("${hosts[@]}")
    [[ $restores_data ]] || candidates=("${targets[@]}")
    empty=() occupied=()
    for host in "${candidates[@]}"; do
        [[ -z ${predecessor[$host]:-} ]] || continue # an archive has the name and the address of the old machine
        if [[ ${seen[$host,lacks]:-} ]]; then
            if may_have_data "$host"; then
                warn "$host has data, and lacks ${seen[$host,lacks]}. It may need only that, and no recovery."
                occupied+=("$host")
            fi
            seen["$host,lacks"]=''
        elif [[ ${seen[$host,record_archive]:-} && ${seen[$host,state]} != serving ]] && find_archive_of "$host" &&
            [[ ${archive##*/} != "${seen[$host,record_archive]}" ]]; then
            seen["$host,problems"]='' seen["$host,defects"]='' # the new files are checked instead
        else
            continue
        fi
        empty+=("$host")
    done
}

# find_archive_of HOST sets archive, or fails.
find_archive_of() { if [[ $named_archive ]]; then choose_archive "$1" "$named_archive"; else choose_newest_archive "$1"; fi; }

# describe_lack HOST
describe_lack() {
    if [[ ${predecessor[$1]:-} ]]; then
        echo "lacks ${seen[$1,lacks]}: a machine with a new name has no archive, so give it its own settings and certificates"
    elif may_have_data "$1"; then
        echo "has data, but lacks ${seen[$1,lacks]}. Put the missing files back or correct the settings, and start etcd."
    else
        echo "lacks ${seen[$1,lacks]}. restore.sh, rebuild.sh and 'replace-member.sh $1' install its files from its archive etcd-*-$1.tar.age."
    fi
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

# fetch_host_files HOST [SECONDS] writes $scratch/HOST.files.tar.gz.
fetch_host_files() {
    local archive
    find_archive_of "$1" || refuse_without_archive "$1"
    echo "$1 gets its settings and certificates from $archive."
    timeout=${2:-$timeout} fetch_archived_files "$archive" "$scratch/$1.files.tar.gz"
    archive_of[$1]=$archive
    echo "$archive" >"$scratch/$1.archive" # it may run in a subshell
}

# fetch_archived_files ARCHIVE FILE reads only the beginning of the archive. age authenticates each 64 KiB before it prints them,
# so the errors about the missing rest do not matter if the files are complete.
fetch_archived_files() {
    command -v age >/dev/null || die "$1 is encrypted with age, which this machine lacks"
    find_key || die "$1 is encrypted, but $age_identity is missing: pass the file with the private key as --age-identity"
    fetch_beginning "$1" $((16 << 20))
    run_age "$scratch/beginning" "$scratch/beginning.tar" 2>"$scratch/age.errors" || true
    tar -xOf - files.tar.gz <"$scratch/beginning.tar" >"$2" 2>/dev/null || true
    if [[ ! -s $2 ]] || ! gzip -t "$2" 2>/dev/null; then
        head -n 1 "$scratch/age.errors" >&2
        die "$1 is damaged or unreadable, or needs a different key. Move it away, or name an earlier one. Nothing was changed."
    fi
}

refuse_without_archive() {
    local reason="backup.conf and the hosts name no destination of backups" remedy="Name its archive with --archive FILE"
    if [[ $named_archive ]]; then
        reason="$(directory_of "$named_archive") has no etcd-*-$1.tar.age, or cannot be listed" remedy="Put one there"
    elif ((${#destinations[@]})); then
        reason="${destinations[0]} has no etcd-*-$1.tar.age, or cannot be listed"
    fi
    die "$1 lacks settings or certificates, and $reason. $remedy, install its files yourself, or pass --without $1. Nothing was changed."
}

# require_fitting_files checks the files on their machines. Then each host verifies the peer certificates of the others.
# Last, the files are compared with those that belong to the data.
require_fitting_files() {
    local host text members=() certificates=() doubts=''
    step "${empty[*]}" check_host_files
    for host in "${usable[@]}"; do is_among "$host" "${empty[@]}" || members+=("$host"); done
    try_step "${members[*]}" report_peer_certificate || true
    for host in "${usable[@]}"; do
        [[ -z ${seen[$host,peer_certificate]:-} ]] || certificates+=("$host" "${seen[$host,peer_certificate]}")
    done
    ((${#certificates[@]} <= 2)) || try_step "${usable[*]}" verify_peer_certificates "${empty[*]}" "${certificates[@]}" || true

    if list_problems "${empty[@]}"; then
        die "the archives do not fit the machines, so nothing was installed. Correct the machines, or name a different archive."
    fi
    compare_shared_files
    for host in "${usable[@]}"; do
        ! is_among "$host" "${empty[@]}" || doubts+=${seen[$host,address_doubt]:-}
        doubts+=${seen[$host,doubts]:-}
        while read -r text; do [[ -z $text ]] || warn "$host: $text"; done <<<"${seen[$host,doubts]:-}"
    done
    [[ -z $doubts ]] || confirm "etcd or its clients may not work with these files, and nothing is installed yet. Install them on ${empty[*]}?" anyway
}

# send_files HOSTS NAME copies $scratch/HOST.NAME into a private directory on each host.
send_files() {
    start_jobs "$1" upload_file "$2"
    await_jobs "$timeout" "the copy"
    ((${#failed_hosts[@]} == 0)) || fail_step "copying $2"
}

# shellcheck disable=SC2016 # the host expands it
upload_file() { as_root "$1" sh -c 'mkdir -m 700 "$0" && cat >"$0/$1"' "$(host_files_path)" "$2" <"$scratch/$1.$2"; }
