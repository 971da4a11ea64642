# The API server on a host of etcd. It caches etcd's data, so a restore stops it, and the rest of the control plane.

unit_dirs=(/{etc,lib,usr/lib}/systemd/system)

# find_api_server sets api_supervisor, api_files to the static Pods or the units of the control plane, and api_units to the units
# that start it. It fails without one. A program's name must be a whole word, unlike in haproxy -f kube-apiserver.cfg.
find_api_server() {
    local pods=${manifest%/*} before=$'[[:space:]/"\',[]' after=$'([][:space:]"\',\\]|$)'
    local dir units=() exec_start="^\s*ExecStart=([-@:+!]*|.*$before)"
    api_supervisor=kubelet api_files=("${pods:-/etc/kubernetes/manifests}"/*) api_units=(kubelet)
    ! grep -Eqs "^([^#]*$before)?kube-apiserver$after" "${api_files[@]}" || return 0

    api_supervisor=systemd
    for dir in "${unit_dirs[@]}"; do units+=("$dir"/*[^@].service); done # a template cannot be started
    mapfile -t api_files < <(grep -Els "${exec_start}kube-(apiserver|controller-manager|scheduler)$after" "${units[@]}")
    api_units=("${api_files[@]##*/}")
    ! grep -Eqs "${exec_start}kube-apiserver$after" "${api_files[@]}" /dev/null || return 0

    api_supervisor=docker api_files=() api_units=()
    [[ $supervisor == docker && $(control_plane_containers) ]]
}

control_plane_containers() { docker ps -aq --filter 'name=^/?kube-(apiserver|controller-manager|scheduler)$'; }

# Without a kubelet, a manifest starts nothing.
runs_api_server() { find_api_server && { [[ $api_supervisor != kubelet ]] || systemctl cat kubelet &>/dev/null; }; }

# check_api_server leaves etcd's own kubelet to check_kubelet.
check_api_server() {
    local api_unit
    find_api_server && [[ $api_supervisor != kubelet || $supervisor != kubelet ]] || return 0
    for api_unit in "${api_units[@]}"; do
        if ! systemctl cat "$api_unit" &>/dev/null; then
            warning "the unit $api_unit is missing, so nothing starts the API server: install, enable and start it"
        elif ! systemctl is-enabled --quiet "$api_unit" 2>/dev/null && systemctl is-active --quiet "$api_unit"; then
            warning "$api_unit is not enabled, so a restore stops it and does not start it again"
        fi
    done
}

# stop_api_server leaves a control plane in etcd's own kubelet to stop_kubelet.
stop_api_server() {
    runs_api_server && [[ $api_supervisor != kubelet || $supervisor != kubelet ]] || return 0
    echo "stopped_api_server yes"
    case $api_supervisor in
        kubelet) stop_kubelet ;;
        systemd) systemctl stop "${api_units[@]}" ;;
        docker) control_plane_containers | xargs docker stop ;;
    esac >/dev/null
}

start_api_server() {
    local api_unit
    runs_api_server || return 0
    case $api_supervisor in
        kubelet) start_if_enabled kubelet ;;
        systemd) for api_unit in "${api_units[@]}"; do start_if_enabled "$api_unit" --no-block; done ;;
        docker) control_plane_containers | xargs docker start ;;
    esac >/dev/null
}

# start_if_enabled UNIT [OPTION...]
start_if_enabled() { ! systemctl is-enabled --quiet "$1" 2>/dev/null || systemctl start "${@:2}" "$1"; }
