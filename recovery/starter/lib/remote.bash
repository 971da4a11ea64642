# Calls the functions of host/ on the hosts, by ssh.

declare -A seen=()        # what the hosts have reported, by HOST,KEY
declare -A login=()       # how a host is reached, by HOST,KEY
declare -A predecessor=() # the host whose place a new host takes
port_seconds=2            # how long try_ports waits

# step HOSTS FUNCTION ARGUMENT... calls a function on the hosts at the same time, and ends the script if it fails on one.
step() { try_step "$@" || fail_step "${*:2:1}"; }

# try_step is like step, but returns 1 instead. Both store the hosts' reports in seen.
try_step() {
    local host
    run_on_hosts "$@"
    for host in "${job_hosts[@]}"; do read_report "$host"; done
    ((${#failed_hosts[@]} == 0))
}

# on HOST COMMAND... runs a command as root, and prints its output. It is for hooks.
on() {
    is_among "$1" "${hosts[@]}" || die "$1 is not one of the hosts of this run, which are ${hosts[*]}"
    run_on_hosts "$1" run_command "${@:2}"
    cat "$scratch/$1.out"
    cat "$scratch/$1.errors" >&2
    return "${job_status[$1]}"
}

# run_on_hosts HOSTS FUNCTION ARGUMENT... leaves each host's output in $scratch/HOST.out.
run_on_hosts() {
    local host
    start_jobs "$1" call "${@:2}"
    await_jobs $((timeout + 15)) "$2"
    for host in "${failed_hosts[@]}"; do
        [[ ${job_status[$host]} != 75 ]] || yield_to_other_run "$host"
    done
}

# fail_step ACTIVITY
fail_step() {
    show_errors
    die "$1 failed on ${failed_hosts[*]}"
}

show_errors() {
    local host
    for host in "${failed_hosts[@]}"; do
        tail -n 10 "$scratch/$host.errors" | sed "s/^error: //; s/^/$host: /"
        case ${job_status[$host]} in
            124) echo "$host: timed out. If it needs more time, raise timeout in the facts." ;;
            255) echo "$host is unreachable" ;;
        esac
    done >&2
}

last_error() {
    if [[ ${job_status[$1]} == 124 ]]; then echo "it did not answer in time"; else tail -n 1 "$scratch/$1.errors" | tr -d '\r'; fi
}

read_report() {
    local key value
    while read -r key value; do
        case $key in
            problem | defect | doubt | warning | note) seen[$1,${key}s]+=$value$'\n' ;;
            *revision | keys | *bytes | *mib) seen[$1,$key]=${value##*[!0-9]*} ;; # bash would evaluate any other text
            *) seen[$1,$key]=$value ;;
        esac
    done <"$scratch/$1.out"
}

# call HOST FUNCTION ARGUMENT... sends the facts and the code on standard input, because ps and sudo's log show command lines.
call() {
    # shellcheck disable=SC2016 # the host expands it
    as_root "$1" bash -c 'eval "$(cat)" && host_main "$@"' etcd-recovery "${@:2}" < <(host_program "$1")
}

host_program() {
    local host=$1 is_claimed=${claimed[$1]:-} previous_run=${seen[$1,record_run]:-} etcd_user=''
    [[ $auth != password ]] || etcd_user=${ETCDCTL_USER:-}
    local has_archives=$backups_use_age$has_host_files$chosen_archive
    declare -p host is_claimed previous_run etcd_user has_archives port_seconds run_id stamp timeout checks_only restarts_etcd restores_data \
        staging_dir auth config_files etcd_version predecessor name peer_url client_url host_facts "${host_facts[@]}"
    cat "$scratch/host-library"
}

# as_root HOST COMMAND... must run in a job. The variable lets a takeover find the command.
as_root() {
    local command
    read_fact search_path "$1"
    command=(env "ETCD_RECOVERY_RUN=${process_tag-$run_id}" ${fact:+"PATH=$fact"} timeout --kill-after 5 "$timeout" "${@:2}")
    run_ssh "$1" "${login[$1,sudo]:-} $(quote_words "${command[@]}")"
}

quote_words() {
    local word
    for word; do
        if [[ $word && $word != *[![:alnum:]_./:,=@+-]* ]]; then printf '%s ' "$word"; else printf '%s ' "${word@Q}"; fi
    done
}

# run_ssh HOST COMMAND. The user and the port come from your ssh configuration, or from ssh_options.
run_ssh() {
    local flags
    read_fact ssh_options "$1"
    read -ra flags <<<"-T -o BatchMode=yes -o ConnectTimeout=${login[$1,patience]:-10} -o ServerAliveInterval=10 ${login[$1,sharing]:-} ${login[$1,ciphers]:-} $fact"
    # shellcheck disable=SC2029 # the command is quoted
    ssh "${flags[@]}" "${ssh_host[$1]}" "$2" <&0 >"$scratch/$1.out" 2>"$scratch/$1.errors" 4>&- &
    wait $! # unlike a command in the foreground, this lets the job react to a signal
}

# connect HOST... logs in, and finds out how to run commands as root.
#
# All commands share one connection. If you have configured that yourself, yours is tried first, because it may already have passed
# a second factor. But ssh's timeouts do not apply to a connection that exists, so the time is limited here.
connect() {
    local host shared=() fresh=()
    for host; do
        if is_still_silent "$host"; then
            seen[$host,state]=unreachable seen[$host,ssh_error]=${login[$host,watched]}
        elif [[ -z ${login[$host,sharing]:-} ]] && read_ssh_settings "$host"; then
            shared+=("$host")
        else
            fresh+=("$host")
        fi
    done
    start_jobs "${shared[*]}" check_login
    await_jobs 15 ssh
    for host in "${failed_hosts[@]}"; do
        [[ ${job_status[$host]} != 124 ]] || fresh+=("$host")
    done

    for host in "${fresh[@]}"; do login[$host,sharing]="-o ControlMaster=auto -o ControlPersist=60 -o ControlPath=$sockets/%C"; done
    start_jobs "${fresh[*]}" check_login
    await_jobs 60 ssh
    for host in "${shared[@]}"; do is_among "$host" "${fresh[@]}" || fresh+=("$host"); done
    for host in "${fresh[@]}"; do read_login "$host"; done
}

# read_ssh_settings HOST reports whether you share connections yourself. If your settings allow AES-GCM, it prefers that, because
# the default cipher needs more processor time for a snapshot.
read_ssh_settings() {
    local flags settings cipher=aes256-gcm@openssh.com pattern=$'\nciphers ([^\n]+)'
    read_fact ssh_options "$1"
    read -ra flags <<<"$fact"
    settings=$(ssh -G "${flags[@]}" "${ssh_host[$1]}" 2>/dev/null) || true
    if [[ $settings =~ $pattern && ${BASH_REMATCH[1]} == *$cipher* ]]; then login[$1,ciphers]="-c $cipher,${BASH_REMATCH[1]}"; fi
    [[ $settings == *$'\ncontrolpath '* ]]
}

# is_still_silent HOST ends the attempts of await_return, unless none of them has got a TCP connection.
is_still_silent() {
    [[ ${login[$1,watched]:-} ]] || return
    [[ -s $scratch/$1.ended || $(<"$scratch/$1.errors") == *'Connection established'* ]] || return 0
    job_hosts=("$1")
    await_jobs 0 ssh
    return 1
}

# await_return HOST keeps trying a host that is silent, so that no inspection has to wait for that. It never repeats a refused login.
await_return() {
    local began=$SECONDS
    login[$1,sharing]='-v -o ControlPath=none'
    while ! run_ssh "$1" true && ((SECONDS - began > 1)) && is_silent "$1" && kill -0 $$; do began=$SECONDS; done 2>/dev/null
}

is_silent() { [[ $(last_error "$1") == 'ssh: connect to host '*@(timed out|No route to host) ]]; }

check_login() {
    run_ssh "$1" sh <<'HOST'
echo "state unknown"
for program in bash flock timeout; do
    command -v "$program" >/dev/null || echo "problem $program is missing: install it"
done
if [ "$(id -u)" != 0 ]; then
    echo "sudo sudo -n"
    error=$(sudo -n env true 2>&1 </dev/null) ||
        echo "problem $(id -un) cannot become root ($(echo "$error" | tail -n 1)): allow sudo without a password, or log in as root"
fi
HOST
}

read_login() {
    login[$1,watched]=''
    if [[ ${job_status[$1]} != 0 ]]; then
        mark_unreachable "$1"
        if is_silent "$1"; then login[$1,watched]=${seen[$1,ssh_error]} && start_jobs "$1" await_return; fi
        return
    fi
    read_report "$1"
    [[ $(<"$scratch/$1.out") == state* ]] || add_problem "$1" "the login shell prints text, which would damage copied files: make it quiet"
    seen[$1,state]=unknown
    login[$1,sudo]=${seen[$1,sudo]:-}
    [[ ${seen[$1,problems]:-} ]] || login[$1,works]=yes
}

mark_unreachable() {
    login[$1,works]=''
    login[$1,patience]=4 # the next attempts are during the outage
    seen[$1,state]=unreachable
    seen[$1,ssh_error]=$(last_error "$1")
    if [[ ${seen[$1,ssh_error]} == *'Host key verification failed'* ]]; then # the machine runs, so it must not be left out
        seen[$1,state]=unknown
        add_problem "$1" "ssh does not know this machine's key. If it is new or reinstalled, run 'ssh-keygen -R ${ssh_host[$1]#*@}'," \
            "log in once, and compare the fingerprint with 'ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub' on its console."
    fi
}

disconnect() {
    local socket
    for socket in "$sockets"/*; do
        [[ ! -S $socket ]] || ssh -S "$socket" -O exit localhost 2>/dev/null || true
    done
}
