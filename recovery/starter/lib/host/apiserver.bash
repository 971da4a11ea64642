# The API server on a host of etcd. It caches etcd's data, so a restore stops it, and the rest of the control plane.
# shellcheck disable=SC2034,SC2154 # the files of the library share their variables

# find_api_server sets api_supervisor, and api_files to the static Pods or the units of the control plane. It fails without one.
find_api_server() {
    local pods=${manifest%/*} program='kube-(apiserver|controller-manager|scheduler)\b'
    api_supervisor=kubelet api_files=("${pods:-/etc/kubernetes/manifests}"/*)
    ! grep -Eqs '^[^#]*\bkube-apiserver\b' "${api_files[@]}" || return 0

    api_supervisor=systemd
    mapfile -t api_files < <(grep -Els "^\s*ExecStart=.*\b$program" /{etc,lib,usr/lib}/systemd/system/*.service)
    ! grep -Eqs '^\s*ExecStart=.*\bkube-apiserver\b' "${api_files[@]}" /dev/null || return 0

    api_supervisor=docker api_files=()
    [[ $supervisor == docker && $(control_plane_containers) ]]
}

control_plane_containers() { docker ps -aq --filter 'name=^/?kube-(apiserver|controller-manager|scheduler)$'; }

# Without a kubelet, a manifest starts nothing.
runs_api_server() { find_api_server && { [[ $api_supervisor != kubelet ]] || systemctl cat kubelet &>/dev/null; }; }

# stop_api_server leaves a control plane in etcd's own kubelet to stop_kubelet.
stop_api_server() {
    runs_api_server && [[ $api_supervisor != kubelet || $supervisor != kubelet ]] || return 0
    echo "stopped_api_server yes"
    case $api_supervisor in
        kubelet) stop_kubelet ;;
        systemd) systemctl stop "${api_files[@]##*/}" ;;
        docker) control_plane_containers | xargs docker stop ;;
    esac >/dev/null
}

start_api_server() {
    runs_api_server || return 0
    case $api_supervisor in
        kubelet) start_kubelet ;;
        systemd) systemctl start --no-block "${api_files[@]##*/}" ;;
        docker) control_plane_containers | xargs docker start ;;
    esac >/dev/null
}
