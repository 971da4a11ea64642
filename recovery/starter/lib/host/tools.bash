# Finds and calls etcdctl and etcdutl.

tools_dir=/var/lib/etcd-tools # for copies from etcd's image

# needed_tool prints the tool without which the script cannot work.
needed_tool() { if [[ $restores_data ]]; then echo "${snapshot_tool:-etcdutl}"; else echo etcdctl; fi; }

# tool_path TOOL
tool_path() {
    if [[ ${!1} ]]; then
        command -v "${!1}"
    elif [[ $supervisor != kubelet ]]; then
        return 1
    elif [[ $is_claimed && -x $tools_dir/$1 ]]; then
        echo "$tools_dir/$1"
    else
        has_our_version "$1" && command -v "$1"
    fi
}

has_tool() { [[ $supervisor == docker ]] || tool_path "$1" >/dev/null; }

has_our_version() { [[ $("$1" version 2>/dev/null) == "${1##*/} version: $etcd_version."* ]]; }

check_tools() {
    local tool
    tool=$(needed_tool)
    if [[ $supervisor == docker ]]; then
        if ! docker image inspect "$image" &>/dev/null; then
            problem "Docker does not run, or lacks the image $image: start it, and pull the image"
            return
        fi
    elif has_tool "$tool" && [[ $("$(tool_path "$tool")" version 2>&1) =~ version:\ ([0-9.]+) ]]; then
        echo "tool_version ${BASH_REMATCH[1]}"
    elif [[ ${!tool} || $supervisor != kubelet ]]; then
        problem "${!tool:-$tool} is missing, or does not run: install it from etcd's release"
        return
    else
        if [[ $is_claimed ]] || ! can_install "$tool"; then
            problem "$tool $etcd_version.x is missing: pull etcd's image, or install the program"
        fi
        return
    fi
    [[ $restores_data || $state != serving ]] || check_etcdctl
}

# check_etcdctl sends a request that, with authentication, needs the role root.
check_etcdctl() {
    local output subject=member
    [[ $auth != password || $etcd_user ]] || return 0 # the operator's machine reports that
    [[ -z $auth ]] || subject=role
    output=$(run_etcdctl 10 "$subject" list 2>&1) || echo "etcdctl_error ${output##*$'\n'}"
}

# etcdctl refuses a flag that is also set by a variable (pkg/flags/flag.go), and other variables change its API or its output.
forget_etcdctl_variables() {
    local variable
    for variable in "${!ETCDCTL_@}"; do
        if [[ $etcd_user == *:* ]] || ! is_among "$variable" ETCDCTL_USER ETCDCTL_PASSWORD; then unset "$variable"; fi
    done
}

# run_etcdctl SECONDS ARGUMENT... sends a request to this host's etcd. The password is in no command line, which ps would show.
run_etcdctl() (
    [[ $endpoint ]] || find_endpoint
    [[ -z $etcd_user ]] || export ETCDCTL_USER=$etcd_user
    set -- --endpoints "$endpoint" --dial-timeout "$1s" --command-timeout "$1s" "${@:2}" # the first limits the login
    if [[ $supervisor != docker ]]; then
        exec "$(tool_path etcdctl)" ${ca_file:+--cacert "$ca_file"} ${cert_file:+--cert "$cert_file" --key "$key_file"} "$@"
    fi
    run_image --interactive ${etcd_user:+--env ETCDCTL_USER} ${ca_file:+--mount "type=bind,ro,src=$ca_file,dst=/ca"} \
        ${cert_file:+--mount "type=bind,ro,src=$cert_file,dst=/cert" --mount "type=bind,ro,src=$key_file,dst=/key"} \
        --entrypoint etcdctl "$image" ${ca_file:+--cacert /ca} ${cert_file:+--cert /cert --key /key} "$@"
)

run_snapshot_tool() {
    local tool=${snapshot_tool:-etcdutl}
    if [[ $supervisor == docker ]]; then
        run_image --volume "$data_dir:$data_dir" --entrypoint "$tool" "$image" "$@"
    else
        "$(tool_path "$tool")" "$@"
    fi
}

run_image() { docker run --rm --network host --user 0 --security-opt label=disable ${staging_dir:+--volume "$staging_dir:$staging_dir"} "$@"; }

# install_tools copies the tools that a Kubernetes node lacks from etcd's image. The next inspection reports a failure.
install_tools() {
    local tool missing=() root copy
    [[ $supervisor == kubelet && -f $manifest ]] || return 0
    for tool in etcdctl etcdutl; do
        if [[ -z ${!tool} ]] && is_among "$tool" etcdctl "$(needed_tool)"; then missing+=("$tool"); fi
    done
    ((${#missing[@]})) || return 0
    rm -f "${missing[@]/#/$tools_dir/}" # the image may have been upgraded

    if command -v ctr >/dev/null; then
        root=$(mktemp -d)
        if ctr -n k8s.io images mount "$(pod_image)" "$root" >/dev/null; then
            install -D -t "$tools_dir" "${missing[@]/#/$root/usr/local/bin/}" || true
            ctr -n k8s.io images unmount --rm "$root" >/dev/null
        fi
        rmdir "$root"
        return
    fi
    for tool in "${missing[@]}"; do
        if ! has_our_version "$tool" && copy=$(unpacked_copy "$tool") && has_our_version "$copy"; then
            install -D -t "$tools_dir" "$copy"
        fi
    done
}

can_install() {
    if command -v ctr >/dev/null; then
        ctr -n k8s.io images list --quiet | grep -qxF "$(pod_image)"
    else
        unpacked_copy "$1" >/dev/null
    fi
}

# unpacked_copy TOOL is a last resort. It assumes that the only unpacked image with this program is etcd's.
unpacked_copy() {
    local copies=(/var/lib/containerd/*/snapshots/*/fs/usr/local/bin/"$1")
    [[ ${#copies[@]} == 1 && -x ${copies[0]} ]] && echo "${copies[0]}"
}

# pod_image prints the full name of etcd's image, which ctr needs. The kubelet completes it with Docker's defaults.
pod_image() {
    local full
    full=$(sed -En 's/^\W*image\W+(\S*\w).*/\1/p' "$manifest" | head -n 1)
    full=${full#docker.io/}
    [[ $full == */* ]] || full=library/$full
    [[ ${full%%/*} == *[.:]* || $full == localhost/* ]] || full=docker.io/$full
    [[ ${full##*/} == *:* ]] || full+=:latest
    echo "$full"
}
