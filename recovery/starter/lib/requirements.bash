# What a script needs before it changes anything, and how it lists the problems.

# check_space BYTES HOST... requires room for another database, and for its log and its snapshot if the script makes those.
check_space() {
    local host size needed hint=''
    size=$(mebibytes "$1")
    for host in "${@:2}"; do
        [[ ${seen[$host,free_mib]:-} ]] || continue
        needed=$size
        [[ -z $restarts_etcd ]] || needed=$((needed + 128))
        if [[ $restores_data && -z ${seen[$host,staging_mib]:-} ]]; then
            needed=$((needed + size)) hint=', or see --staging-dir'
        elif [[ $restores_data ]] && ((${seen[$host,staging_mib]} < size)); then
            add_problem "$host" "needs $size MiB free in $staging_dir, but has ${seen[$host,staging_mib]}"
        fi
        ((${seen[$host,free_mib]} >= needed)) ||
            add_problem "$host" "needs $needed MiB free in ${seen[$host,data_dir]}, but has ${seen[$host,free_mib]}: free some space$hint"
    done
}

# check_local_space BYTES
check_local_space() {
    local free
    free=$(df -Pk "$scratch" | awk 'NR == 2 { for (i = 2; i <= NF; i++) if ($i ~ /^[0-9]+%$/) print $(i - 1) }')
    ((free * 1024 > $1)) || problems+=("this machine: needs $(mebibytes "$1") MiB free in ${scratch%/*}: set TMPDIR to a larger disk")
}

# check_etcd_login HOST...
check_etcd_login() {
    local host
    if [[ $auth == password && ${ETCDCTL_USER:-} != *:* ]]; then
        problems+=("set ETCDCTL_USER to the name and password of a user with the role root, joined by a colon")
        return
    fi
    for host; do
        [[ -z ${seen[$host,etcdctl_error]:-} ]] || add_problem "$host" "etcdctl cannot manage etcd: ${seen[$host,etcdctl_error]}"
    done
}

# require_no_problems HOST... ends the script if these hosts or the cluster have a problem.
require_no_problems() {
    list_problems "$@" || return 0
    [[ $unfinished ]] || die "the checks have failed, and nothing was changed"
    die "the checks have failed"
}

# list_problems HOST... prints the warnings and the problems, and reports whether there is a problem.
list_problems() {
    local host text all=()
    for host; do
        [[ ${seen[$host,state]} != unreachable ]] || all+=("$host is unreachable: ${seen[$host,ssh_error]:-}")
        [[ -z ${seen[$host,lacks]:-} ]] || all+=("$host: $(describe_lack "$host")")
        while read -r text; do [[ -z $text ]] || warn "$host: $text"; done <<<"${seen[$host,warnings]:-}${seen[$host,defects]:-}"
        while read -r text; do [[ -z $text ]] || all+=("$host: $text"); done <<<"${seen[$host,problems]:-}"
    done
    all+=("${problems[@]}")
    ((${#all[@]})) && printf 'PROBLEM: %s\n' "${all[@]}" >&2
}
