# Reaches the nodes of Patroni, and calls the functions of host/patroni.bash on them.
# A node is a unit that runs Patroni, and is known by its key in etcd. A cluster is known by the prefix of its keys.

nodes=() node_hosts=() prefixes=() # those that take part
has_unfinished_run=''              # an earlier run may have stopped nodes
declare -A reported=()             # what the nodes have reported, by NODE,KEY
declare -A node_input=()           # the JSON that a node is to read

# reach_patroni sets nodes, node_hosts and prefixes. Unlike a member of etcd, a node is left out only by --without.
reach_patroni() {
    local node host
    nodes=() node_hosts=() prefixes=()
    for node in "${patroni_nodes[@]}"; do
        host=${patroni_host[$node]}
        if is_among "$host" "${without[@]}"; then
            confirm "The new primary will lack any rows that only $host has. Have you fenced it, so that it serves no client of this cluster, and cannot reach this etcd?" fenced
            continue
        fi
        nodes+=("$node")
        is_among "${node%/members/*}" "${prefixes[@]}" || prefixes+=("${node%/members/*}")
        is_among "$host" "${node_hosts[@]}" || node_hosts+=("$host")
    done
    for host in "${node_hosts[@]}"; do reach_node_host "$host"; done
}

reach_node_host() {
    local reason
    [[ ${login[$1,works]:-} ]] || connect "$1"
    [[ -z ${login[$1,works]:-} ]] || return 0
    reason=${seen[$1,ssh_error]:-${seen[$1,problems]:-ssh has failed}}
    problems+=("$1 runs Patroni and may have the newest rows, but does not answer (${reason%$'\n'}). If it is lost, add: --without $1")
}

# find_members PREFIX sets members to the nodes of a cluster.
find_members() {
    local node
    members=()
    for node in "${nodes[@]}"; do
        [[ ${node%/members/*} != "$1" ]] || members+=("$node")
    done
}

# find_former_leaders UPSTREAM sets former_leaders to those members that have followed this server. A primary follows none.
find_former_leaders() {
    local node
    former_leaders=()
    for node in "${members[@]}"; do
        [[ ${reported[$node,upstream]:-} != "$1" ]] || former_leaders+=("$node")
    done
}

has_database() { [[ ${reported[$1,system_id]:-} ]]; }
has_unit() { [[ ${reported[$1,unit_state]:-} == loaded ]]; }
lacks_python() { has_unit "$1" && [[ -z ${reported[$1,python]:-} ]]; }

describe_missing_python() {
    echo "${patroni_host[$1]} has no Python 3 that the script can find, so Patroni stays stopped after the restore of etcd." \
        "Add the command to your facts, as in: patroni_python[$1]=/opt/patroni/bin/python3"
}

# read_node PREFIX sets chosen to the key of the node whose name the operator types.
read_node() {
    local answer=''
    read -r answer <&3 || true
    chosen=$1/members/$answer
}

# on_nodes FUNCTION... calls the functions as root, once for each node, and ends the script if one fails.
on_nodes() { try_on_nodes "$@" || fail_step "${*: -1}"; }

# try_on_nodes is like on_nodes, but returns 1 instead. Both store the nodes' reports in reported.
try_on_nodes() {
    local node
    start_jobs "${node_hosts[*]}" call_nodes "$@"
    await_jobs $((timeout + 15)) "${*: -1}"
    for node in "${nodes[@]}"; do read_node_report "$node"; done
    ((${#failed_hosts[@]} == 0))
}

read_node_report() {
    local unit key value
    while read -r unit key value; do
        [[ $unit == "${patroni_unit[$1]}" ]] || continue
        case $key in
            position | timeline | priority) [[ $value =~ ^-?[0-9]+$ ]] || value='' ;; # bash would evaluate any other text
        esac
        reported[$1,$key]=$value
    done <"$scratch/${patroni_host[$1]}.out"
}

# call_nodes HOST FUNCTION...
call_nodes() {
    # shellcheck disable=SC2016 # the host expands it
    as_root "$1" bash -ec 'eval "$(cat)"' < <(node_program "$@")
}

node_program() {
    local node unit directory list python input json_reader
    json_reader=$(print_json_reader)
    declare -p json_reader
    declare -f die flush
    cat "$library/host/patroni.bash"
    for node in "${nodes[@]}"; do
        [[ ${patroni_host[$node]} == "$1" ]] || continue
        unit=${patroni_unit[$node]} directory=${patroni_data_dir[$node]} list=${patroni_list[$node]}
        python=${reported[$node,python]:-${patroni_python[$node]:-}} input=${node_input[$node]:-}
        declare -p unit directory list python input
        printf '%s\n' select_node "${@:2}"
    done
}

print_json_reader() {
    cat "$library/host/patroni.py"
}
