# The inspection. It runs for --check, before the questions, after the last answer, and for the verification.

problems=()
left_out=() # hosts that the cluster will not have. They are inspected too, because their etcd must not run.
targets=()  # hosts that will join the cluster

# inspect forgets all that was seen, and reads the hosts again.
inspect() {
    local host new=()
    seen=() problems=() inspected=()
    check_this_machine
    for host in "${hosts[@]}" "${left_out[@]}"; do [[ ${login[$host,works]:-} ]] || new+=("$host"); done
    ((${#new[@]} == 0)) || connect "${new[@]}"
    for host in "${hosts[@]}" "${left_out[@]}"; do [[ -z ${login[$host,works]:-} ]] || inspected+=("$host"); done

    observe_hosts "${inspected[*]}" inspect_host "${targets[@]}"
    usable=()
    for host in "${hosts[@]}"; do [[ -z ${login[$host,works]:-} ]] || usable+=("$host"); done
    if [[ -z $checks_only ]]; then
        for host in "${targets[@]}"; do adopt_identity "$host"; done
    fi
    summarize
    for host in "${usable[@]}"; do compare_facts "$host"; done
    compare_members
}

# observe_hosts HOSTS FUNCTION ARGUMENT... is a step whose failure is a fact about the host.
observe_hosts() {
    local host timeout=120
    try_step "$@" && return
    for host in "${failed_hosts[@]}"; do
        if [[ ${job_status[$host]} == 255 ]]; then
            mark_unreachable "$host"
        else
            seen["$host,state"]=unknown
            add_problem "$host" "$2 failed: $(last_error "$host")"
        fi
    done
}

# review_again FUNCTION inspects the hosts, and lets the function decide again, until it has no new question.
review_again() {
    local answers=-1
    while ((answers != ${#was_confirmed[@]})); do
        answers=${#was_confirmed[@]}
        inspect
        "$1"
    done
}

check_this_machine() {
    local program
    for program in ssh awk cksum dd df find od sed tail tr wc; do
        command -v "$program" >/dev/null || problems+=("this machine: $program is missing: install it")
    done
}

# summarize finds the hosts that serve, the newest data, the newest that was moved aside, and the largest database.
summarize() {
    local host revision
    serving=() newest='' newest_revision=1 largest_bytes=0 kept='' kept_revision=1
    for host in "${usable[@]}"; do
        revision=${seen[$host,revision]:-0}
        seen["$host,history"]=${seen[$host,member_ids]:-} # a restore gives all members new IDs
        if [[ ${seen[$host,state]} == serving ]]; then
            serving+=("$host")
        elif [[ $revision == "${seen[$host,record_restored_revision]:-}" ]]; then # a recovery has only raised the number
            revision=${seen[$host,record_source_revision]:-0}
            seen["$host,history"]+=" ${seen[$host,record_source_ids]:-}"
        fi
        seen["$host,data_revision"]=$revision
        ((revision <= newest_revision)) || newest=$host newest_revision=$revision
        ((${seen[$host,kept_revision]:-0} <= kept_revision)) || kept=$host:${seen[$host,kept]} kept_revision=${seen[$host,kept_revision]}
        ((${seen[$host,bytes]:-0} <= largest_bytes)) || largest_bytes=${seen[$host,bytes]}
    done
}

has_data() { ((${seen[$1,data_revision]:-0} > 1)); }

# has_unread_data HOST. An etcd that has never joined a cluster leaves a database, but no log.
has_unread_data() { [[ ${seen[$1,bytes]:-} && ${seen[$1,has_log]:-} && -z ${seen[$1,revision]:-} ]]; }

may_have_data() { has_data "$1" || has_unread_data "$1"; }

# is_contained HOST REVISION MEMBER_IDS reports whether other data has all of the host's writes.
# Revisions can be compared only within one history, which is recognized by its members.
is_contained() {
    local id common=0
    has_data "$1" || return 0
    ((${seen[$1,data_revision]} <= $2)) || return
    for id in ${seen[$1,history]}; do
        if is_among "$id" "$3"; then common=$((common + 1)); fi
    done
    # force-new-cluster starts another history, and keeps one member.
    ((common > 1 || (common && ${#peer_url[@]} == 1))) || [[ $common == 1 && ${seen[$1,history]} == "$3" ]]
}

show_hosts() {
    local host
    for host in "${hosts[@]}" "${left_out[@]}"; do
        echo "$host: ${seen[$host,machine]:-${seen[$host,ssh_error]:-not inspected}}"
        [[ -z ${seen[$host,record_phase]:-} ]] || echo "  '${seen[$host,record_unfinished]:-}' is unfinished, in the phase ${seen[$host,record_phase]}"
        [[ -z ${seen[$host,is_blocked]:-} ]] || echo "  the file ${seen[$host,data_dir]}/proxy keeps etcd from starting"
        printf %s "${seen[$host,notes]:-}" | sed 's/^/  /'
    done
    echo
    show_data
}

show_data() {
    local host width=8 unknown revision
    for host in "${hosts[@]}" "${left_out[@]}"; do ((${#host} <= width)) || width=${#host}; done
    show_row HOST STATE REVISION KEYS SIZE "CLUSTER ID" MEMBERS
    for host in "${hosts[@]}" "${left_out[@]}"; do
        unknown='?' revision=${seen[$host,revision]:+${seen[$host,data_revision]:-${seen[$host,revision]}}}
        ! is_among "${seen[$host,state]}" stopped empty || has_unread_data "$host" || unknown=-
        show_row "$host" "${seen[$host,state]}" "${revision:-$unknown}" "${seen[$host,keys]:-}" \
            "${seen[$host,bytes]:+$(mebibytes "${seen[$host,bytes]}") MiB}" "${seen[$host,cluster]:-}" "${seen[$host,member_names]:-}"
    done
    [[ -z $snapshot ]] || show_row snapshot '' "$source_revision" '' "$(mebibytes "$source_bytes") MiB" '' "$source_names"
    echo
}

show_row() { printf '%-*s  %-11s  %14s  %9s  %9s  %-16s  %s\n' "$width" "$@"; }

# add_problem HOST TEXT...
add_problem() { seen[$1,problems]+=${*:2}$'\n'; }

# report_drift TEXT fails --check. A recovery only warns, because it can still succeed.
report_drift() { if [[ $checks_only ]]; then problems+=("$1"); else warn "$1"; fi; }

compare_facts() {
    local host=$1
    local version=${seen[$host,version]:-} tool=${seen[$host,tool_version]:-} url=${seen[$host,peer_url]:-}
    [[ -z ${seen[$host,conflict]:-} ]] || add_problem "$host" "${seen[$host,conflict]}"
    if [[ $url && $url != "${peer_url[$host]}" ]]; then
        add_problem "$host" "etcd's peer URL is $url, not ${peer_url[$host]}: check that ssh leads to the right machine, or correct peer_url"
    fi
    if [[ $version && $version != "$etcd_version".* ]]; then
        report_drift "$host runs etcd $version, but this script is for $etcd_version: run 'firedrill runbook update', and test it again"
    fi
    if [[ $version && $tool && ${tool:0:4} != "${version:0:4}" ]]; then
        report_drift "$host runs etcd $version, but has the tools of $tool: install those of the same release"
    fi
    if [[ $restores_data && ${tool:-$version} =~ ^3\.([0-3]\..*|4\.(1?[0-9]|2[0-6])|5\.[0-9])$ ]]; then
        add_problem "$host" "etcd ${tool:-$version} cannot bump the revision: install the tools of 3.4.27, 3.5.10 or a later release"
    fi
}

# compare_members sets unknown_members to the peer URLs that etcd lists, and the facts do not.
compare_members() {
    local host url urls known=()
    unknown_members=()
    for host in "${hosts[@]}" "${left_out[@]}"; do known+=("${peer_url[$host]:-}"); done
    for host in "${usable[@]}"; do
        ((${#serving[@]} == 0)) || [[ ${seen[$host,state]} == serving ]] || continue # its list may be old
        read -ra urls <<<"${seen[$host,member_urls]:-}"
        ((${#urls[@]} > 1)) || continue # the peer URL of a single member is never used
        for url in "${urls[@]}"; do
            is_among "$url" "${known[@]}" "${unknown_members[@]}" || unknown_members+=("$url")
        done
    done
    ((${#unknown_members[@]} == 0)) || report_drift "the facts are out of date, because etcd also has the members ${unknown_members[*]}"
}

# lists_members HOST OTHER... fails if a host's member list is known, and lacks one of the other hosts.
lists_members() {
    local other
    [[ ${seen[$1,member_urls]:-} ]] || return 0
    for other in "${@:2}"; do
        [[ $other == "$1" ]] || is_among "${peer_url[$other]}" "${seen[$1,member_urls]}" || return
    done
}

# answers URL... reports whether something listens at one of these peer URLs, as seen from a host. It sets answering to those.
answers() {
    (($#)) || return
    step "${usable[0]}" try_ports "$@"
    answering=${seen[${usable[0]},answering]}
    [[ $answering ]]
}

# still_answers URL... is for members that must be gone. It is brief until the first question, because etcd is changed only after another look.
still_answers() { if ((${#was_confirmed[@]})); then answers "$@"; else port_seconds=0.3 answers "$@"; fi; }

# leave_out HOST... moves hosts from the list hosts to the list left_out.
leave_out() {
    local host rest=()
    for host in "${hosts[@]}"; do
        if is_among "$host" "$@"; then left_out+=("$host"); else rest+=("$host"); fi
    done
    hosts=("${rest[@]}")
}
