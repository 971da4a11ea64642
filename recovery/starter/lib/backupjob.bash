# What --check says about the job of backup.sh, and the backup with which a recovery ends. No recovery depends on either.

check_backup_job() {
    [[ $backups_use_age ]] || return 0
    search_destinations
    ((${#usable[@]} == 0)) || check_last_backups
    check_private_key
    check_newest_archive
    has_archives_to_read=yes
    echo
}

# check_last_backups requires one host whose job works.
check_last_backups() {
    local host fault working='' faults=() timeout=30
    try_step "${usable[*]}" report_backup_job || true
    for host in "${usable[@]}"; do
        fault=$(describe_job_fault "$host")
        if [[ ${last_saved[$host]:-} && -z $(path_of "${last_saved[$host]}" "${destinations[@]}") ]]; then
            fault=${fault:-"its last archive is gone, or cannot be listed: check the storage, and run 'systemctl start etcd-backup'"}
        else
            echo "$host: last backup: ${seen[$host,last_backup]:-none is known}"
        fi
        if [[ $fault ]]; then faults+=("$host: $fault"); else working=yes; fi
    done

    if [[ $working ]]; then
        for fault in "${faults[@]}"; do warn "$fault"; done
    else
        problems+=("${faults[@]}" "no host has a working backup job. That does not prevent a restore from an earlier backup.")
    fi
}

# describe_job_fault HOST prints nothing if its job works.
describe_job_fault() {
    local minutes=${seen[$1,backup_minutes]:-} advice="see 'journalctl -u etcd-backup', and run 'systemctl start etcd-backup'"
    case ${seen[$1,backup_job]:-} in
        '') echo "cannot read the state of the backup job" ;;
        missing)
            advice="run install-backup.sh"
            [[ -z ${seen[$1,lacks]:-} ]] || advice="a recovery installs it from the host's archive"
            echo "the backup job is not installed: $advice"
            ;;
        failed) echo "the last run of the backup job etcd-backup.service has failed, or it has never run: $advice" ;;
        *)
            if [[ ! $minutes =~ ^[0-9]+$ ]]; then
                echo "the time of the last backup is unknown, or in the future: check the clock, and run 'systemctl start etcd-backup'"
            elif ((minutes > max_backup_hours * 60)); then
                echo "the last backup is older than $max_backup_hours hours (max_backup_hours): $advice"
            elif [[ ${seen[$1,backup_timer]:-} != active ]]; then
                echo "the backup job is not scheduled: run 'systemctl enable --now etcd-backup.timer'"
            fi
            ;;
    esac
}

# check_private_key opens a text that is encrypted like each host's backups. Unless you name the key, it never prompts.
check_private_key() {
    local host opened=() closed=()
    if ! command -v age >/dev/null; then
        echo "The private key was not tried, because age is missing."
        return
    elif ((${#chosen_keys[@]} == 0)) && ! grep -qs ^AGE-SECRET-KEY- "$age_identity"; then
        echo "The private key was not tried, because $age_identity is missing or protected."
        return
    elif ! find_key; then
        problems+=("the private key $age_identity is missing")
        return
    fi

    for host in "${usable[@]}"; do
        [[ ${seen[$host,public_keys]:-} ]] || continue
        if opens_backups_of "$host"; then opened+=("$host"); else closed+=("$host"); fi
    done
    ((${#opened[@]} == 0)) || echo "The private key $age_identity fits the public keys of ${opened[*]}."
    ((${#closed[@]} == 0)) || problems+=("$age_identity does not open the backups of ${closed[*]}: find the right key, or run install-backup.sh with yours")
}

opens_backups_of() {
    tr ' ' '\n' <<<"${seen[$1,public_keys]}" >"$scratch/recipients"
    age --recipients-file "$scratch/recipients" <<<test >"$scratch/test.age" && run_age "$scratch/test.age" /dev/null 2>/dev/null
}

# check_newest_archive looks only at the names. It prefers the hosts' cluster to a copy that writes to the same place.
check_newest_archive() {
    local own archive
    own=$(cluster_id_of "${serving[0]:-$newest}")
    index_archives "${destinations[@]}"
    archive=$(path_of "${last_archive[${own:-$newest_cluster}]:-$newest_archive}" "${destinations[@]}")
    if [[ -z $newest_archive ]]; then
        problems+=("${destinations[0]:-the destination in backup.conf} has no archive, or cannot be listed: check the storage and your access")
        return
    elif [[ $own && $newest_cluster != none && -z ${last_archive[$own]:-} ]]; then
        problems+=("no archive has this cluster's ID, so the newest may have other data: run 'systemctl start etcd-backup' on each host")
    fi
    echo "The newest archive is $archive."
}

# take_backup ends a recovery. Until then, the newest backup may have the data that was given up.
take_backup() {
    local host plain_ending=$finished
    [[ $backups_use_age$has_host_files$chosen_archive && -z $omits_backup_job ]] || return 0
    finished+=" Only its backup may be missing: on ${verified[*]}, check 'systemctl status etcd-backup'."
    echo "The recovery is finished. Taking a backup on ${verified[*]}. Ctrl-C only ends the wait for it."
    try_step "${verified[*]}" run_backup_job || show_errors
    finished=$plain_ending
    for host in "${verified[@]}"; do is_among "$host" "${failed_hosts[@]}" || echo "$host: saved ${seen[$host,saved_as]:-}"; done
    ((${#failed_hosts[@]} == 0)) || warn "The backup has failed on ${failed_hosts[*]}. Fix that, and run there: systemctl start etcd-backup"
}
