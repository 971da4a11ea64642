# One run owns the hosts. host/record.bash describes the record that each of them has.

declare -A claimed=()
has_yielded=''
is_still_owner=''    # a host did not answer at the exit
keeps_staged_data='' # the swap has begun, so the next run needs what this one has staged

# begin_recovery inspects the hosts, and takes them over from another run.
begin_recovery() {
    local host owned=() ended=()
    inspect
    show_hosts
    if list_unfinished "${usable[@]}"; then has_found_unfinished=yes; fi
    mention_repetition
    for host in "${inspected[@]}"; do
        [[ ${seen[$host,record_run]:-} ]] || continue
        ! is_among "$host" "${predecessor[@]}" || continue # its name may lead to the new machine
        owned+=("$host")
        if has_ended "${seen[$host,record_run]}"; then
            ended+=("$(scratch_of "${seen[$host,record_run]}")")
        else
            confirm "$(describe_owner "$host") Do you want to stop that run, and take over?" takeover
        fi
    done
    ((${#owned[@]})) || return 0

    for host in "${owned[@]}"; do
        try_claim "$host" && continue
        unset 'claimed[$host]' # a run that needs this host fails later, and one without it can go on
        warn "Cannot take over $host: $(last_error "$host")"
    done
    rm -rf "${ended[@]}"
    inspect
    echo "This run has taken over. The state is now:"
    show_data
}

describe_owner() { echo "Another run owns the hosts: '${seen[$1,record_command]:-}', by ${seen[$1,record_who]:-}."; }

scratch_of() {
    local suffix=${1##*-}
    echo "${TMPDIR:-/tmp}/etcd-recovery.${suffix//[![:alnum:]]/}"
}

# has_ended RUN recognizes a run of this user on this machine that was killed. Any other may only be asleep.
has_ended() {
    local file
    file=$(scratch_of "$1")/pid
    [[ -O $file ]] && ! kill -0 "$(<"$file")" 2>/dev/null
}

# claim HOST... takes the first host alone, so that one of two simultaneous runs wins.
claim() {
    local host new=()
    for host in "${inspected[@]}"; do
        if [[ -z ${claimed[$host]:-} ]] && is_among "$host" "$@"; then new+=("$host"); fi
    done
    ((${#new[@]})) || return 0
    try_claim "${new[0]}" || fail_step claim_host
    try_claim "${new[@]:1}" || fail_step claim_host
}

try_claim() {
    local host
    start_jobs "$*" call claim_host "${SUDO_USER:-$(id -un)}@$HOSTNAME, since $stamp" "$command_line"
    for host; do claimed[$host]=yes; done # a call that fails may still have written the record
    await_jobs $((timeout + 15)) claim_host
    for host in "${failed_hosts[@]}"; do
        [[ ${job_status[$host]} != 75 ]] || yield_to_other_run "$host"
    done
    ((${#failed_hosts[@]} == 0))
}

yield_to_other_run() {
    unfinished='' has_yielded=yes
    die "$1: $(last_error "$1"). This run changes nothing more. --check shows the state."
}

# release_hosts runs at the exit.
release_hosts() {
    local host
    ((${#claimed[@]})) || return 0
    timeout=20 process_tag='' start_jobs "${!claimed[*]}" call release_host ${keeps_staged_data:+keep-staged}
    await_jobs 20 release_host
    for host in "${failed_hosts[@]}"; do
        if [[ ${job_status[$host]} != 75 ]]; then
            is_still_owner=yes
        elif [[ -z $has_yielded$finished ]]; then # a takeover has killed the step that failed
            unfinished='' has_yielded=yes
            say "This run has ended, because $(last_error "$host")." >&2
        fi
    done
}

# list_unfinished HOST... sets unfinished_hosts to those on which a run has changed something, and has not verified the result.
list_unfinished() {
    local host
    unfinished_hosts=()
    for host; do
        [[ -z ${seen[$host,record_phase]:-} ]] || unfinished_hosts+=("$host")
    done
    ((${#unfinished_hosts[@]}))
}

# how_to_abandon prints nothing if starting etcd could form an empty cluster, or mix old and new data.
how_to_abandon() {
    local host where=("${serving[@]}")
    if ((${#serving[@]} == 0)); then
        where=("${hosts[@]}")
        for host in "${hosts[@]}"; do
            if ! has_data "$host" || is_among "${seen[$host,record_phase]:-}" swapping starting; then return 0; fi
        done
    fi
    overlap "${where[*]}" "${unfinished_hosts[*]}" || return 0
    host=${where[0]}
    [[ -z ${patroni_nodes[*]} || ${seen[$host,record_phase]:-} != starting ]] || return 0 # Patroni would read the old keys
    echo "To give that run up instead, delete the files .recovery and proxy from ${seen[$host,data_dir]} on ${where[*]}." \
        "Then start $(started_service "$host") there, and etcd's clients."
    with_patroni echo "For Patroni, first delete /etc/systemd/system/*.d/etcd-recovery.conf."
}

# no_disaster TEXT exits with 77, unless that would hide unfinished work.
no_disaster() {
    echo "$1" >&2
    unfinished=''
    list_unfinished "${hosts[@]}" || exit 77
    echo "But '${seen[${unfinished_hosts[0]},record_unfinished]:-}' is unfinished on ${unfinished_hosts[*]}." >&2
    advise_on_state >&2
    how_to_abandon >&2
    exit 1
}
