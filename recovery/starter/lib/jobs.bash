# Runs work in the background, and waits for it with a time limit and with progress messages.

declare -A job_pid=() job_status=()

# A job that ends writes to this pipe, so that await_jobs need not poll.
prepare_jobs() {
    mkfifo "$scratch/wakeup"
    exec 4<>"$scratch/wakeup"
}

# start_jobs HOSTS FUNCTION ARGUMENT... calls FUNCTION HOST ARGUMENT... for each host.
start_jobs() {
    local host
    read -ra job_hosts <<<"$1"
    for host in "${job_hosts[@]}"; do
        : >"$scratch/$host.ended"
        run_job "$2" "$host" "${@:3}" 3<&- &
        job_pid[$host]=$!
    done
}

run_job() {
    job_file=$scratch/$2.ended
    trap end_job EXIT
    trap 'stop_jobs; exit 143' TERM
    "$@"
    local status=$?
    trap - EXIT
    end_job # bash does not run the trap of a job that the script's own trap has started
    return "$status"
}

end_job() {
    echo >"$job_file"
    echo >&4
}

# await_jobs SECONDS ACTIVITY sets job_status and failed_hosts. A job that runs out of time is stopped, and has the status 124.
await_jobs() {
    local began=$SECONDS told=$SECONDS host pending
    while true; do
        pending=()
        for host in "${job_hosts[@]}"; do
            [[ -s $scratch/$host.ended ]] || pending+=("$host")
        done
        ((${#pending[@]} && SECONDS - began < $1)) || break
        if ((SECONDS - told >= 10)); then
            echo "Still waiting for $2 on ${pending[*]}, after $((SECONDS - began)) of at most $1 s."
            told=$SECONDS
        fi
        read -r -t 1 -u 4 _ || true
    done

    failed_hosts=()
    for host in "${job_hosts[@]}"; do
        job_status[$host]=0
        if is_among "$host" "${pending[@]}"; then
            kill "${job_pid[$host]}" 2>/dev/null || true
            wait "${job_pid[$host]}" || true
            job_status[$host]=124
        else
            wait "${job_pid[$host]}" || job_status[$host]=$?
        fi
        [[ ${job_status[$host]} == 0 ]] || failed_hosts+=("$host")
    done
}

stop_jobs() {
    local pid
    for pid in $(jobs -pr); do
        kill "$pid" 2>/dev/null || true
        wait "$pid" 2>/dev/null || true
    done
}

# run_here INPUT OUTPUT PROGRAM ARGUMENT... runs a program on this machine. Unlike a hook, it can prompt on the terminal.
run_here() {
    start_jobs this-machine run_with_files "$@"
    await_jobs "$timeout" "$3"
    local status=${job_status[${job_hosts[0]}]}
    ((status != 124)) || echo "$3 has timed out. If it needs more time, raise timeout in the facts." >&2
    return "$status"
}

run_with_files() {
    "${@:4}" <"$2" >"$3" 4>&- &
    wait $!
}

# run_hook FUNCTION calls a function of facts.bash. Never call it in a condition, where bash would ignore the hook's errors.
run_hook() {
    echo "Running $1."
    start_jobs this-machine run_in_group "$1"
    await_jobs "$timeout" "$1"
    ((${#failed_hosts[@]} == 0)) || die "$1 has failed with status ${job_status[${failed_hosts[0]}]}"
}

# A process group lets the time limit stop all commands of a hook.
run_in_group() {
    set -m
    "$2" &
    set +m
    trap 'kill -KILL -- "-$!"; exit 143' TERM
    wait $!
}

has_hook() { declare -F "$1" >/dev/null; }
