# The steps on a node of Patroni. Its host need not be a member of etcd, so it gets only this file.
# The variables unit, directory, list, python and input describe the node. A report is a line of the form "UNIT KEY VALUE".

select_node() {
    block=/etc/systemd/system/$unit.d/etcd-recovery.conf
    replica_mark=/run/etcd-recovery.$unit.replica
}

tell() { echo "$unit $*"; }

unit_property() { systemctl show -p "$1" "$unit" | cut -d = -f 2-; }

inspect_node() {
    local copy=$directory/patroni.dynamic.json
    tell unit_state "$(unit_property LoadState)"
    report_stopped
    report_system_id
    tell upstream "$(print_former_upstream)"
    find_python
    tell python "$python"
    [[ $python ]] || return 0
    tell copy_time "$(date -u -r "$copy" '+%F %T UTC' 2>/dev/null)"
    read_json copy "$(eval "$(print_runuser)"' cat "$copy"' 2>/dev/null </dev/null)" # it may be a link
}

# print_runuser prints the words that run a command as Patroni's user.
print_runuser() {
    if [[ $list =~ ^runuser\ -u\ [^\ ]+\ --\  ]]; then echo "${BASH_REMATCH[0]}"; fi
}

# The system identifier is the first field of ControlFileData, in PostgreSQL's pg_control.h.
report_system_id() { tell system_id "$(od -An -tu8 -N8 "$directory/global/pg_control" 2>/dev/null | tr -d ' ')"; }

# find_python sets python to a command that works, or to nothing. Any Python 3 will do, but a virtualenv may have the only one.
find_python() {
    local candidate candidates
    mapfile -t candidates < <(list_pythons)
    for candidate in ${python:+"$python"} "${candidates[@]}"; do
        python=$candidate
        if [[ $(run_python 'import json; print("works")' 2>/dev/null </dev/null) == works ]]; then return; fi
    done
    python=''
}

# list_pythons prints commands. They run as Patroni's user, who may be able to change a virtualenv.
list_pythons() {
    local program programs=() as_user interpreter
    as_user=$(print_runuser)
    if [[ $list =~ (/[^\ \']*/patronictl[^\ \']*) ]]; then programs+=("${BASH_REMATCH[1]}"); fi
    if [[ $(unit_property ExecStart) =~ path=([^\ ]+) ]]; then programs+=("${BASH_REMATCH[1]}"); fi
    {
        for program in "${programs[@]}"; do
            echo "$program"
            sed -n '1s/^#! *\([^ ]*\).*/\1/p; q' "$program" 2>/dev/null || true
            echo "${program%/*}/python3"
        done
        printf '%s\n' python3 /usr/libexec/platform-python
    } | while read -r interpreter; do
        [[ ${interpreter##*/} != *python* ]] || printf '%s%q\n' "$as_user" "$interpreter"
    done
}

# run_python CODE ARGUMENT...
run_python() (
    cd /
    eval "$python"' -I -S -c "$@"'
)

# read_json KIND TEXT reports what patroni.py finds in the text, and leaves that in report. Patroni's user may control that output,
# so it cannot set the other keys, such as python.
read_json() {
    local line
    report=$(run_python "$json_reader" "$1" <<<"$2") || die "'$python' cannot read Patroni's JSON"
    while read -r line; do
        case ${line%% *} in
            copy_* | restored_* | state | role | position | timeline | priority | may_lead) tell "$line" ;;
        esac
    done <<<"$report"
}

read_restored_settings() { [[ -z $python ]] || read_json restored "$input"; }

is_in_recovery() { [[ -e $directory/standby.signal || -e $directory/recovery.conf ]]; }

# print_upstream prints the HOST:PORT that PostgreSQL is set to follow. A primary has none, even after it has demoted itself
# because etcd was gone (demote in Patroni's ha.py).
print_upstream() {
    local file connection port=5432
    is_in_recovery || return 0
    file=$(sed -n 's/.*"--config-file=\([^"]*\)".*/\1/p' "$directory/postmaster.opts" 2>/dev/null) || true
    [[ -f $file ]] || file=$directory/postgresql.conf
    connection=$(grep -hs '^primary_conninfo' "$file" "$directory/recovery.conf" | tail -n 1)
    if [[ $connection =~ [\ \']port=([^\ \']+) ]]; then port=${BASH_REMATCH[1]}; fi
    if [[ $connection =~ [\ \']host=([^\ \']+) ]]; then echo "${BASH_REMATCH[1]}:$port"; fi
}

# Under the placeholder, no node follows another. The mark tells a repeated run which ones did.
note_role() {
    local upstream
    upstream=$(print_upstream)
    is_in_recovery || forget_role
    [[ -z $upstream ]] || echo "$upstream" >"$replica_mark"
}

forget_role() { rm -f "$replica_mark"; }

print_former_upstream() {
    local upstream
    upstream=$(print_upstream)
    if [[ ! -f $directory/global/pg_control ]]; then
        upstream=unknown
    elif [[ -z $upstream && -f $replica_mark ]] && is_in_recovery; then
        upstream=$(<"$replica_mark")
    fi
    echo "$upstream"
}

# read_member reads the value of the node's key.
read_member() {
    local position timeline
    [[ $python ]] || return 0
    read_json member "$input"
    position=$(sed -n 's/^position \([0-9]*\)$/\1/p' <<<"$report")
    timeline=$(sed -n 's/^timeline \([0-9]*\)$/\1/p' <<<"$report")
    if [[ $position && -z $timeline ]]; then
        timeline=$(find_timeline "$position")
        tell timeline "$timeline"
    fi
    tell history "$(print_history "${timeline:-1}")"
    report_system_id # an empty node may have copied a database since
}

# find_timeline POSITION prints the newest timeline that has begun by then, and has the segment with the last byte.
# Patroni omits the timeline if pg_hba forbids it a replication connection to its own node (get_replica_timeline).
find_timeline() {
    local segments=("$directory"/pg_wal/????????????????????????) last=$(($1 - 1)) size name segment timeline history newest=''
    size=$(stat -c %s "${segments[0]}" 2>/dev/null) && ((size > 0)) || return 0
    printf -v name %08X%08X $((last >> 32)) $(((last & 0xFFFFFFFF) / size))
    for segment in "$directory"/pg_wal/????????"$name"; do
        [[ -f $segment ]] || continue
        segment=${segment##*/}
        timeline=$((16#${segment:0:8}))
        history=$(print_history "$timeline")
        if ((timeline == 1)) || { [[ $history =~ =([0-9]+),$ ]] && ((BASH_REMATCH[1] <= $1)); }; then
            ((timeline < ${newest:-0})) || newest=$timeline
        fi
    done
    echo "$newest"
}

# print_history TIMELINE prints "ANCESTOR=POSITION," for each ancestor, with the position at which that was left.
print_history() {
    local file line
    printf -v file %s/pg_wal/%08X.history "$directory" "$1"
    [[ -f $file ]] || return 0
    while read -r line || [[ $line ]]; do
        [[ $line =~ ^([0-9]+)[[:space:]]+([0-9A-F]+)/([0-9A-F]+) ]] || continue
        printf %s=%s, "${BASH_REMATCH[1]}" $(((16#${BASH_REMATCH[2]} << 32) + 16#${BASH_REMATCH[3]}))
    done <"$file"
}

# The block outlasts a reboot, after which Patroni could otherwise read the old keys.
block_node() {
    mkdir -p "${block%/*}"
    printf '# A recovery of etcd is unfinished. Run its script with --check.\n[Unit]\nAssertPathExists=!%s\n' "$block" >"$block"
    flush "$block" "${block%/*}" /etc/systemd/system
    systemctl daemon-reload
}

stop_node() {
    block_node
    systemctl stop "$unit" || [[ $(unit_property ActiveState) == inactive ]] # the unit may be missing
}

start_node() {
    rm -f "$block"
    rmdir --ignore-fail-on-non-empty "${block%/*}"
    systemctl daemon-reload
    [[ $(unit_property LoadState) == loaded ]] || return 0
    systemctl reset-failed "$unit" 2>/dev/null || true
    systemctl start --no-block "$unit"
}

report_stopped() {
    local stopped=''
    [[ $(unit_property ActiveState) == active ]] || stopped=Patroni
    is_postgres_running || stopped+="${stopped:+ and }PostgreSQL"
    tell stopped "$stopped"
}

# The file outlasts a crash, and its number means nothing here if PostgreSQL runs in a container.
is_postgres_running() { [[ -f $directory/postmaster.pid ]] && grep -qsxE 'postgres|postmaster' /proc/[0-9]*/comm; }

# try_patronictl connects with the code, the settings and the variables with which Patroni would start.
try_patronictl() (
    pid=$(unit_property MainPID)
    [[ ! -e $block ]] || end_attempt "$block blocks it. If you have given a recovery up, delete that file."
    [[ $pid != 0 ]] || end_attempt "$unit does not run, so its login cannot be tried"

    read -ra as_owner < <(stat -c 'setpriv --reuid %u --regid %g --clear-groups' "/proc/$pid") # in a container, root may not look
    if ! cwd=$("${as_owner[@]}" readlink "/proc/$pid/cwd"); then
        tell is_untried yes
        end_attempt "cannot read the process of $unit: install setpriv from util-linux"
    fi
    while read -rd '' pair; do
        [[ $pair != PATRONI_* ]] || export "${pair?}"
    done < <("${as_owner[@]}" cat "/proc/$pid/environ")

    output=$(cd "$cwd" && eval "$list" 2>&1) || end_attempt "'$list' fails: ${output##*$'\n'}. With passwords, etcd 3.4.42, 3.5.28, 3.6.9" \
        "and later need at least Patroni 3.3.9, 4.0.8 or 4.1.1, depending on its series."
)

end_attempt() {
    tell failure "$*"
    exit 0
}
