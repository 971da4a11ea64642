# etcd or the control plane as static Pods.

check_kubelet() {
    if ! systemctl cat kubelet &>/dev/null; then
        start_problem "the unit kubelet is missing"
    elif ! systemctl is-enabled --quiet kubelet 2>/dev/null; then
        defect "the unit kubelet is not enabled, so etcd would not start after a reboot"
    elif is_database_open && ! systemctl is-active --quiet kubelet; then
        defect "the kubelet does not run, so nothing would restart etcd: start it"
    fi
    check_container_runtime
    [[ -f $manifest ]] || start_problem "$manifest is missing: stop the kubelet, and put it back"
}

check_container_runtime() {
    crictl ps &>/dev/null
    case $? in
        0) ;;
        127) note "crictl is missing, so containers are stopped with signals" ;;
        *) start_problem "'crictl ps' fails: start the container runtime" ;;
    esac
}

# Moving the manifest away is not enough: a kubelet that has not reached an API server since its start removes no Pod.
# The control plane caches etcd's data, so a restore stops it too.
stop_kubelet() {
    systemctl stop kubelet
    if ! command -v crictl >/dev/null || ! crictl ps &>/dev/null; then
        signal_pods
        return
    fi
    [[ -z $restores_data ]] || system_containers '^kube-(apiserver|controller-manager|scheduler)$' | xargs -r crictl stop
    [[ $supervisor == kubelet ]] || return 0
    system_containers '^etcd$' | xargs -r crictl stop --timeout 60 || [[ -z $(system_containers '^etcd$') ]]
}

system_containers() { crictl ps -q --label io.kubernetes.pod.namespace=kube-system --name "$1"; }

# kubeadm 1.32 and later do not install crictl. Their control plane uses the host's network, unlike one in ordinary Pods.
signal_pods() {
    local process program pid pids=()
    for process in /proc/[0-9]*; do
        [[ $process/ns/net -ef /proc/self/ns/net ]] || continue
        IFS='' read -rd '' program 2>/dev/null <"$process/cmdline" || continue
        case ${program##*/} in
            kube-apiserver | kube-controller-manager | kube-scheduler) [[ -z $restores_data ]] || kill -KILL "${process#/proc/}" || true ;;
            etcd) [[ $supervisor != kubelet ]] || ! is_our_etcd "$process" || pids+=("${process#/proc/}") ;;
        esac
    done
    for pid in "${pids[@]}"; do
        kill "$pid" || continue
        timeout 60 tail --pid "$pid" --sleep-interval 0.1 --follow /dev/null || kill -KILL "$pid"
    done
}

# is_our_etcd /proc/PID
is_our_etcd() {
    grep -qszxF -- "--initial-advertise-peer-urls=$peer_url" "$1/cmdline" || [[ $(find -L "$1/fd" -maxdepth 1 -samefile "$db" 2>/dev/null) ]]
}

start_kubelet() { systemctl start kubelet; }

log_of_kubelet() {
    local log newest=''
    for log in /var/log/pods/kube-system_etcd*/etcd/*.log; do [[ ! $log -nt $newest ]] || newest=$log; done
    if [[ $newest ]]; then tail -n "$log_lines" "$newest"; else journalctl --unit kubelet --lines "$log_lines" --output cat --no-pager; fi
    # A manifest that the kubelet cannot read starts no container.
    [[ -z $newest ]] || journalctl --unit kubelet --lines 200 --output cat --no-pager | grep -F "$manifest" | tail -n 1 || true
}
