# The host's record, which is the file .recovery in the data directory. It has one line for each of these keys that has a value:
#
#   run, who, command   the run that owns the host
#   phase               how far an unfinished run has come, and "unfinished" is its command. Both outlive that run.
#   clients             "stopped" until the hook start_clients has succeeded
#   source, hosts       from what, and on which hosts, the unfinished run is starting a new cluster
#   copy                a copy of the survivor's database, which is deleted when that cluster is verified
#   replaced_directory, replaced_revision
#                       the data that the unfinished run has moved aside
#   archive             the archive whose files the unfinished run has installed
#   staying_ids         the members that had this member's data when it was stopped for its replacement
#   restored_revision, source_revision, source_ids
#                       where the data came from. They stay, because a bumped revision does not tell how old the data is.
#   restored_source     the source, once its cluster is verified. It stays until the data is replaced again.
#   finished, finished_at
#                       the last command that has finished, and when
#
# No lock is held while a command runs, because a sleeping laptop would hold it for ever. Each process of a run has the run's ID in
# its environment, and reads the record before it does anything. A takeover changes the record, and then kills those processes.

declare -A record=()

read_record() {
    local key value
    record=()
    [[ -e $data_dir/.recovery ]] || return 0
    while read -r key value; do
        [[ -z $key ]] || record[$key]=$value
    done <"$data_dir/.recovery"
}

# require_owner RUN exits with a status that remote.bash knows.
require_owner() {
    read_record
    [[ ${record[run]} != "$1" ]] || return 0
    if [[ ${record[run]} ]]; then
        echo "another run owns this host: '${record[command]}', by ${record[who]}" >&2
    else
        echo "another run has used this host meanwhile, or $data_dir/.recovery was deleted" >&2
    fi
    exit 75
}

# replace_record OWNER KEY=VALUE... changes the record atomically, if that run still owns the host.
replace_record() {
    local pair key text='' file=$data_dir/.recovery
    {
        flock --wait 10 9 || die "another process has locked $data_dir"
        require_owner "$1"
        for pair in "${@:2}"; do record[${pair%%=*}]=${pair#*=}; done
        for key in "${!record[@]}"; do
            [[ -z ${record[$key]} ]] || text+="$key ${record[$key]//$'\n'/ }"$'\n'
        done
        if [[ $text ]]; then
            printf %s "$text" | dd of="$file.new" conv=fsync status=none || die "cannot write $file"
            mv "$file.new" "$file"
        else
            rm -f "$file"
        fi
    } 9<"$data_dir"
    flush "$data_dir"
}

update_record() { replace_record "$run_id" "$@"; }

# enter_phase PHASE [KEY=VALUE...]
enter_phase() { update_record "phase=$1" "unfinished=${record[command]}" "${@:2}"; }

# claim_host WHO COMMAND
claim_host() {
    prepare_directory
    replace_record "$previous_run" "run=$run_id" "who=$1" "command=$2"
    if [[ $previous_run ]]; then
        kill_commands_of "$previous_run"
        rm -rf "$(run_id=${previous_run//\//} host_files_path)"
    fi
    install_tools
}

# release_host [keep-staged] ends the run on this host, and leaves its phase for the next one.
release_host() {
    kill_commands_of "$run_id"
    rm -f "$(upload_path)"
    rm -rf "$(host_files_path)"
    [[ $1 || ! -e $data_dir/.staging/$run_id ]] || rm -rf "$data_dir/.staging"
    update_record run= who= command=
}

# finish_host follows a successful verification.
finish_host() {
    [[ ${record[copy]##*/} != .survivor-*.db ]] || rm -f "${record[copy]}"
    discard_staged_files
    rm -f "$data_dir/.installed"
    update_record "finished=${record[command]}" "finished_at=$(date -u '+%F %T UTC')" \
        "restored_source=${record[source]:-${record[restored_source]}}" \
        run= who= command= phase= unfinished= clients= \
        source= hosts= copy= archive= staying_ids= replaced_directory= replaced_revision=
}

# kill_commands_of RUN
kill_commands_of() {
    local files file
    for _ in {1..100}; do
        files=$(grep -lszxF "ETCD_RECOVERY_RUN=$1" /proc/[0-9]*/environ) || true
        [[ $files ]] || return 0
        for file in $files; do kill -KILL "${file//[!0-9]/}" 2>/dev/null || true; done
        sleep 0.1
    done
    die "these processes of the run $1 do not end: ${files//[!0-9$'\n']/}"
}

report_record() {
    local key
    read_record
    for key in "${!record[@]}"; do echo "record_$key ${record[$key]}"; done
}
