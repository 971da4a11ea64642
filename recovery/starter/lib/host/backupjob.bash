# Examines, tests and installs the job of backup.sh.

report_backup_job() {
    local backup_job=failed success=/var/lib/etcd-backup.succeeded last=/var/lib/etcd-backup.last backup_minutes
    if [[ ! -f /opt/etcd-backup/backup.sh || ! -f /etc/etcd-backup.conf ]]; then
        backup_job=missing
    elif [[ $(systemctl is-active etcd-backup.service) == activating ]]; then
        backup_job=running
    elif [[ -e $success ]] && ! systemctl is-failed --quiet etcd-backup.service; then
        backup_job=succeeded
    fi
    report backup_job
    echo "backup_timer $(systemctl is-active etcd-backup.timer)"
    echo "public_keys $(job_setting public_keys | grep -Eo '\<age1[[:alnum:]]+' | tr '\n' ' ')"

    [[ -e $last ]] || last=$success # the job's version 3 has only that
    [[ -e $last ]] || return 0
    backup_minutes=$((($(date +%s) - $(date -r "$last" +%s)) / 60))
    report backup_minutes
    echo "last_backup $(date -u -r "$last" '+%F %R UTC'), $((backup_minutes / 60)) h $((backup_minutes % 60)) min ago$(sed 's/^/, as /' "$last")"
}

# report_destination also lists a directory, which only the hosts may have mounted.
report_destination() {
    local destination
    destination=$(job_setting destination)
    report destination
    echo "last_saved $(sed 's|.*/||' /var/lib/etcd-backup.last 2>/dev/null)"
    [[ $destination != /* ]] || echo "archives $(timeout 10 ls "$destination/" | grep -x 'etcd-\S*\.tar\.age' | tr '\n' ' ')"
}

# job_setting NAME
job_setting() (
    set +e
    # shellcheck disable=SC1090
    for file in /etc/etcd-backup.{conf,env}; do source "$file" &>/dev/null; done
    echo "${!1}"
)

# unpack_backup_job DIRECTORY sets new_job to the directory, which has job.tar.
unpack_backup_job() {
    new_job=$1 test_unit=/run/systemd/system/etcd-backup-test.service
    trap 'rm -rf "$new_job" "$test_unit"' EXIT
    tar --extract --no-same-owner --file "$new_job/job.tar" --directory "$new_job"
}

# test_backup_job DIRECTORY prints the beginning of the new job's first archive. The job runs in a copy of its unit, because a
# login has another PATH and other credentials.
test_backup_job() {
    local status=0 drop_in
    unpack_backup_job "$1"
    {
        cat "$new_job/etcd-backup.service"
        for drop_in in /etc/systemd/system/etcd-backup.service.d/*.conf; do
            [[ ! -f $drop_in ]] || printf '\n%s\n' "$(<"$drop_in")"
        done
        printf '\n%s' '[Service]' ExecStartPost= ExecStopPost= ExecStart= # yours may report a backup to your monitoring
        printf '\nExecStart=/bin/sh -c "exec /bin/bash %s/backup.sh --test %s >%s/log 2>&1"\n' "$new_job" "$new_job" "$new_job"
    } >"$test_unit"
    systemctl daemon-reload
    systemctl start "${test_unit##*/}" 2>"$new_job/errors" || status=$?
    systemctl reset-failed "${test_unit##*/}" 2>/dev/null || true
    rm "$test_unit"
    systemctl daemon-reload

    if ((status == 0)); then
        cat "$new_job/beginning"
        return
    fi
    if [[ -s $new_job/log ]]; then cat "$new_job/log"; else cat "$new_job/errors"; fi >&2
    return 1
}

# install_backup_job DIRECTORY replaces no file until it has written all, and none during a backup.
install_backup_job() {
    local path paths=(/opt/etcd-backup/{backup.sh,facts.bash} /etc/etcd-backup.conf /etc/systemd/system/etcd-backup.{service,timer})
    unpack_backup_job "$1"
    for path in "${paths[@]}"; do
        install -D -m 644 "$new_job/${path##*/}" "$path.new"
        [[ ! -e $path ]] || chmod --reference "$path" "$path.new"
        flush "$path.new"
    done
    {
        flock 9
        for path in "${paths[@]}"; do mv -T "$path.new" "$path"; done
        systemctl daemon-reload
    } 9>/run/etcd-backup.lock

    start_backup_job
    systemctl enable --quiet --now etcd-backup.timer
}

run_backup_job() {
    systemctl is-enabled --quiet etcd-backup.timer 2>/dev/null || die "the backup job is missing or disabled: run install-backup.sh"
    start_backup_job
}

# start_backup_job does not join a run that has begun earlier, because that may have other data.
start_backup_job() {
    if ! systemctl restart etcd-backup.service; then
        journalctl --unit etcd-backup.service --lines 8 --output cat --no-pager >&2
        return 1
    fi
    echo "saved_as $(cat /var/lib/etcd-backup.last 2>/dev/null)"
}
