# Stops etcd and its clients, and waits for etcd to serve.

clients='' # stopped or started, by the hooks or by the operator

# started_service HOST prints what a recovery stops there.
started_service() { if [[ ${seen[$1,supervisor]:-} == kubelet ]]; then echo "the kubelet"; else echo etcd; fi; }

# stop_members HOSTS PHASE [KEY=VALUE...] blocks all starts first. Hosts without data could otherwise form an empty cluster.
stop_members() {
    [[ $1 ]] || return 0
    echo "Stopping etcd on $1."
    unfinished="The recovery is unfinished: $(started_service "${1%% *}") may be stopped on $1, and etcd cannot start there."
    step "$1" block_start "${@:2}"
    step "$1" stop_etcd
    [[ -z ${seen[${1%% *},stopped_api_server]:-} ]] || unfinished+=" The API server is stopped too, until the script has started etcd."
    summarize
}

stop_etcd_clients() {
    [[ -z $clients ]] || return 0
    clients=stopped
    has_hook stop_clients || return 0
    unfinished="The recovery is unfinished."
    step "${hosts[*]}" enter_phase stopping clients=stopped
    run_hook stop_clients
}

# await_leader HOST... gives the members time for an election.
await_leader() {
    local host waiting=()
    for host; do [[ ${seen[$host,state]} != no-* ]] || waiting+=("$host"); done
    ((${#waiting[@]})) || return 0
    observe_hosts "${waiting[*]}" probe 15
    summarize
}

# await_members FUNCTION HOST... waits until etcd serves on the hosts, and calls the function after each look at them.
# If the wait fails, it shows the logs, and sets late_hosts.
await_members() {
    local host began=$SECONDS last_running=$SECONDS patience=30 down waiting
    [[ ${seen[$2,supervisor]:-} != kubelet ]] || patience=120
    while true; do
        observe_hosts "${*:2}" probe 5
        "$1"
        down=() waiting=()
        for host in "${@:2}"; do
            case ${seen[$host,state]} in
                serving) ;;
                no-*) waiting+=("$host") ;;
                *) down+=("$host") ;;
            esac
        done
        late_hosts=("${down[@]}")
        if ((${#down[@]} == 0)); then # otherwise the others may only be waiting for these
            late_hosts=("${waiting[@]}")
            last_running=$SECONDS
        fi
        ((${#late_hosts[@]})) || return 0
        ((SECONDS - began < timeout && SECONDS - last_running < ${start_timeout:-$patience})) || break
        echo "Still waiting for ${late_hosts[*]}, after $((SECONDS - began)) s."
        ((${#down[@]} == 0)) || sleep 1
    done
    show_logs "${late_hosts[@]}"
    return 1
}

show_logs() {
    local host timeout=20
    run_on_hosts "$*" show_log
    for host; do
        echo "The state of etcd on $host is: ${seen[$host,conflict]:-${seen[$host,state]}}. Its log ends with:"
        sed 's/^/  /' "$scratch/$host.out"
        echo
    done >&2
}
