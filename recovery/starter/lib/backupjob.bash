# What --check says about the job of backup.sh. No recovery depends on it.
# shellcheck disable=SC2034,SC2154 # the files of the library share their variables

check_backup_job() {
    [[ $backups_use_age ]] || return 0
    ((${#usable[@]} == 0)) || check_last_backups
    check_private_key
    echo
}

# check_last_backups requires one host whose job works. It does not touch the storage, which may hang in an outage.
check_last_backups() {
    local host fault working='' faults=() timeout=30
    try_step "${usable[*]}" report_backup_job || true
    for host in "${usable[@]}"; do
        echo "$host: last backup: ${seen[$host,last_backup]:-none is known}"
        fault=$(describe_job_fault "$host")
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
    elif [[ -z $is_key_chosen ]] && ! grep -qs ^AGE-SECRET-KEY- "$age_identity"; then
        echo "The private key was not tried, because $age_identity is missing or protected. To try it, pass --age-identity FILE."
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
    ((${#opened[@]} + ${#closed[@]})) || echo "The private key was not tried, because no host has reported its public keys."
}

opens_backups_of() {
    tr ' ' '\n' <<<"${seen[$1,public_keys]}" >"$scratch/recipients"
    age --recipients-file "$scratch/recipients" <<<test >"$scratch/test.age" && run_age "$scratch/test.age" /dev/null 2>/dev/null
}
