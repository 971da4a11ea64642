# Recovers Patroni after etcd's data was replaced. A node is a unit that runs Patroni, and is known by its key in etcd.
#
# Old data can name a former primary as the leader. That node promotes itself without comparing positions, and pg_rewind then cuts the
# newer copies (process_healthy_cluster in Patroni's ha.py). An election is no safer, because it ignores silent nodes
# (_is_healthiest_node). So the leader key names no node until all have reported how far they are.

declare -A reported=() timeline=() position=() # by node

# reach_patroni sets nodes and node_hosts. Unlike a member of etcd, a node is left out only by --without.
reach_patroni() {
    local node host
    nodes=() node_hosts=()
    for node in "${patroni_nodes[@]}"; do
        host=${patroni_host[$node]}
        if is_among "$host" "${without[@]}"; then
            confirm "The new primary will lack any rows that only $host has. Have you fenced it, so that it serves no client of this cluster, and cannot reach this etcd?" fenced
            continue
        fi
        nodes+=("$node")
        ! is_among "$host" "${node_hosts[@]}" || continue
        node_hosts+=("$host")
        [[ ${login[$host,works]:-} ]] || connect "$host"
        [[ ${login[$host,works]:-} ]] || problems+=("$host runs Patroni and may have the newest rows, but does not answer (${seen[$host,ssh_error]:-$(printf %s "${seen[$host,problems]:-ssh has failed}")}). If it is lost, add: --without $host")
    done
}

# check_patroni is for --check, and precedes a recovery.
check_patroni() {
    local node host failure
    reach_patroni
    [[ $checks_only ]] || check_etcd_login
    ((${#problems[@]} == 0)) || return 0
    on_nodes inspect_node
    for host in "${node_hosts[@]}"; do
        [[ $checks_only || -z ${seen[$host,is_paused]:-} ]] || confirm "Patroni is paused, but must promote a node. End the pause?" resume
    done
    [[ $checks_only ]] || say "The script stops Patroni on ${node_hosts[*]} after etcd, and then promotes the node that has all rows."
    ! list_unfinished "${hosts[@]}" || return 0

    # Patroni's login is tried if etcd serves, or if this may be a practice that must not stop production's Patroni.
    [[ (${serving[*]} && $checks_only$rolls_back$undoes) || (-z ${serving[*]} && $omits_backup_job) ]] || return 0
    on_nodes try_patronictl
    for node in "${nodes[@]}"; do
        host=${patroni_host[$node]} failure=${seen[${patroni_host[$node]},${patroni_unit[$node]}/failure]:-}
        if [[ -z ${serving[*]} && -z $failure ]]; then
            problems+=("Patroni on $host reaches an etcd that serves, so it does not use these hosts. To leave it alone, add: --without $host")
        elif [[ ${serving[*]} && $failure ]]; then
            report_drift "$host: Patroni may be unable to start again: $failure"
            [[ $checks_only ]] || confirm "Stop Patroni although it may not start again?" anyway
        fi
    done
}

block_patroni() {
    unfinished="The recovery is unfinished, and Patroni cannot start on ${node_hosts[*]}."
    step "${hosts[*]}" enter_phase stopping clients=stopped
    on_nodes block_node
}

# recover_patroni can be repeated at any point. The first placeholder keeps a primary that still runs from passing its key on.
recover_patroni() {
    local node prefix placeholder=restore-in-progress
    local -A prefixes=()
    unfinished="etcd is healthy, but Patroni may have no primary. Do not start it or delete its leader key yourself."
    reach_patroni
    require_no_problems
    for node in "${nodes[@]}"; do prefixes[${node%/members/*}]=yes; done
    for prefix in "${!prefixes[@]}"; do change_keys put "$prefix/leader" "$placeholder"; done
    on_nodes stop_node
    for prefix in "${!prefixes[@]}"; do
        change_keys del --prefix "$prefix/" # the next leader writes the keys again, from its own copy of the settings
        change_keys put "$prefix/leader" "$placeholder"
    done
    echo "Starting Patroni on ${node_hosts[*]}, and waiting for each node's position."
    on_nodes start_node
    for prefix in "${!prefixes[@]}"; do promote_newest "$prefix"; done
}

change_keys() { try_step "${verified[0]}" retry 20 run_etcdctl 10 "$@" || fail_step "changing Patroni's keys"; }

# promote_newest PREFIX
promote_newest() {
    local node primary='' members=() empty=()
    for node in "${nodes[@]}"; do [[ ${node%/members/*} != "$1" ]] || members+=("$node"); done
    await_nodes '"role":"uninitialized"|"state":"start failed"|"running","role":"replica".*"timeline":' "${members[@]}" || true
    read_positions
    on_nodes report_history
    ((${#empty[@]} == 0)) || confirm "PostgreSQL has no data on ${empty[*]##*/}. Is that data lost for good, and any former machine fenced?" fenced
    choose_primary || ask_for_primary "$1"
    change_keys put "$1/leader" "${primary##*/}"
    await_nodes '"state":"running","role":"(master|primary|standby_leader)"' "$primary" ||
        die "${primary##*/} has the leader key, but is not the primary: see the log of Patroni there"
    echo "${primary##*/} is the primary of $1. Check with 'patronictl list' that the others follow it."
}

# await_nodes PATTERN NODE... reads the keys of their cluster into reported, until the values of these nodes match.
await_nodes() {
    local node value waiting began=$SECONDS told=$SECONDS
    while true; do
        reported=() waiting=()
        run_on_hosts "${verified[0]}" run_etcdctl 10 get --prefix "${2%/*}/"
        while read -r node && read -r value; do reported[$node]=$value; done <"$scratch/${verified[0]}.out"
        for node in "${@:2}"; do [[ ${reported[$node]:-} =~ $1 ]] || waiting+=("${node##*/}"); done
        ((${#waiting[@]})) || return 0
        ((SECONDS - began < timeout)) || return 1
        ((SECONDS - told < 10)) || { echo "Still waiting for Patroni on ${waiting[*]}, after $((SECONDS - began)) of at most $timeout s." && told=$SECONDS; }
        sleep 1
    done
}

# read_positions sets timeline, position and empty. See touch_member in Patroni's ha.py.
read_positions() {
    local node
    for node in "${members[@]}"; do
        if [[ ${reported[$node]:-} =~ \"running\",\"role\":\"replica\".*\"xlog_location\":([1-9][0-9]*).*\"timeline\":([0-9]+) ]]; then
            position[$node]=${BASH_REMATCH[1]} timeline[$node]=${BASH_REMATCH[2]}
            echo "  ${node##*/}: timeline ${timeline[$node]}, position ${position[$node]}"
        elif [[ ${reported[$node]:-} == *'"role":"uninitialized"'* ]]; then
            empty+=("$node")
        else
            echo "  ${node##*/}: has not reported its position. See 'journalctl -u ${patroni_unit[$node]}' on ${patroni_host[$node]}."
        fi
    done
    for node in "${!reported[@]}"; do is_among "$node" "${members[@]}" || echo "  ${node##*/}: runs, but is left out or not declared"; done
}

# choose_primary sets primary to the first node that may lead, and has the rows of all others.
choose_primary() {
    local other
    for primary in "${members[@]}"; do
        [[ ${position[$primary]:-} && ! ${reported[$primary]} =~ \"nofailover\":true|\"failover_priority\":[0-] ]] || continue
        for other in "${members[@]}" "${!reported[@]}"; do
            is_among "$other" "${empty[@]}" || has_rows_of "$primary" "$other" || continue 2
        done
        return 0
    done
    return 1
}

# has_rows_of NODE OTHER. Higher numbers prove nothing if the node left the other's timeline before the other's last write.
has_rows_of() {
    local own=${seen[${patroni_host[$1]},${patroni_unit[$1]}/history]:-} other
    [[ ${position[$2]:-} ]] || return
    other=${seen[${patroni_host[$2]},${patroni_unit[$2]}/history]:-}
    if [[ ${timeline[$1]} == "${timeline[$2]}" ]]; then
        [[ $own == "$other" ]] && ((${position[$1]} >= ${position[$2]}))
    else
        [[ $own =~ ^"$other${timeline[$2]}"=([0-9A-F]+)/([0-9A-F]+) ]] && (((16#${BASH_REMATCH[1]} << 32) + 16#${BASH_REMATCH[2]} >= ${position[$2]}))
    fi
}

# ask_for_primary PREFIX
ask_for_primary() {
    echo "No node of $1 is known to have all rows and to be allowed to lead: one is silent, they have diverged, or the newest has nofailover." \
        "All stay read-only. To lose the rows that only the others have, type the name of the new primary. To stop, press Enter." >&2
    read -r primary <&3 || true
    primary=$1/members/$primary
    [[ ${position[$primary]:-} ]] || die "no node was promoted"
}

# on_nodes FUNCTION calls one of the functions below as root on the hosts, once for each node.
on_nodes() {
    local host
    start_jobs "${node_hosts[*]}" call_nodes "$1"
    await_jobs $((timeout + 15)) "$1"
    ((${#failed_hosts[@]} == 0)) || fail_step "$1"
    for host in "${node_hosts[@]}"; do read_report "$host"; done
}

call_nodes() {
    local node program unit directory list own_timeline block
    program=$(declare -f die flush block_node "$2")
    for node in "${nodes[@]}"; do
        [[ ${patroni_host[$node]} == "$1" ]] || continue
        unit=${patroni_unit[$node]} directory=${patroni_data_dir[$node]} list=${patroni_list[$node]} own_timeline=${timeline[$node]:-1}
        block=/etc/systemd/system/$unit.d/etcd-recovery.conf
        program+=$'\n'$(declare -p unit directory list own_timeline block && echo "$2")
    done
    as_root "$1" bash -ec "eval \"\$(cat)\"" <<<"$program"
}

inspect_node() {
    [[ $(systemctl show -p LoadState "$unit") == *=loaded ]] || die "the unit $unit is missing or masked: install it, or pass --without"
    ! grep -qs '"pause": *true' "$directory/patroni.dynamic.json" || echo "is_paused yes"
}

# The block outlasts a reboot, after which Patroni could otherwise read the old keys.
block_node() {
    mkdir -p "${block%/*}"
    printf '# A recovery of etcd is unfinished. Run its script with --check.\n[Unit]\nAssertPathExists=!%s\n' "$block" >"$block"
    flush "$block" "${block%/*}" /etc/systemd/system
    systemctl daemon-reload
}

stop_node() { block_node; systemctl stop "$unit"; }

# Without its key "config", Patroni uses its own copy of the settings, and patronictl cannot end a pause (do_PATCH_config in api.py).
start_node() {
    [[ ! -f $directory/patroni.dynamic.json ]] || sed -i 's/"pause": *true/"pause": false/' "$directory/patroni.dynamic.json"
    rm -f "$block"
    rmdir --ignore-fail-on-non-empty "${block%/*}"
    systemctl daemon-reload
    systemctl reset-failed "$unit" 2>/dev/null || true
    systemctl start --no-block "$unit"
}

# The history of a timeline has each of its ancestors, and the position at which that was left.
report_history() { echo "$unit/history $(awk '/^[0-9]/ { printf "%s=%s,", $1, $2 }' "$directory/pg_wal/$(printf %08X "$own_timeline").history")"; }

# patronictl connects with the code, the settings and the variables with which Patroni would start.
try_patronictl() (
    pid=$(systemctl show -p MainPID "$unit")
    [[ ! -e $block ]] || { echo "$unit/failure $block blocks it. If you have given a recovery up, delete that file." && exit; }
    [[ $pid != *=0 ]] || { echo "$unit/failure $unit does not run, so its login cannot be tried" && exit; }
    read -ra as_owner < <(stat -c 'setpriv --reuid %u --regid %g --clear-groups' "/proc/${pid#*=}") # in a container, root may not look
    while read -rd '' pair; do [[ $pair != PATRONI_* ]] || export "${pair?}"; done < <("${as_owner[@]}" cat "/proc/${pid#*=}/environ")
    cwd=$("${as_owner[@]}" readlink "/proc/${pid#*=}/cwd") || die "cannot read the process of $unit: install setpriv from util-linux"
    output=$(cd "$cwd" && eval "$list" 2>&1) || echo "$unit/failure '$list' fails: ${output##*$'\n'}. With passwords, etcd 3.4.42, 3.5.28, 3.6.9 and later need Patroni 4.1.1."
)
