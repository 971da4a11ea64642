# Observes the etcd on this host.
#
# bbolt holds flock(2) on an open database (bolt_unix.go). The peer port answers /members without quorum, even while the client
# port waits for it (server/etcdserver/api/etcdhttp/peer.go, and serve in server/embed/serve.go).

# probe [SECONDS] reports the state of etcd, after it has waited that long for etcd to serve.
probe() {
    set +e +o pipefail
    local conflicts=0 deadline=$((SECONDS + ${1:-0})) metrics
    while observe; do
        if [[ $conflict ]]; then # an etcd that is starting or exiting gives conflicting results for a moment
            ((++conflicts < 15)) || break
        elif [[ $state == serving ]] || ((SECONDS >= deadline)); then
            break
        fi
        sleep 0.2
    done

    local alarms='' cluster='' version='' revision='' keys='' bytes='' used_bytes='' quota_bytes=''
    parse_members ''
    [[ ! -e $db ]] || bytes=$(stat -Lc %s "$db")
    if [[ $metrics ]]; then
        read_metrics
    elif [[ $bytes && $state != unknown ]] && read_database "$db"; then
        revision=$db_revision
    fi
    [[ $state == stopped || $state == unknown ]] || read_member_list
    [[ $state != serving ]] || read_alarms
    report state conflict other_data alarms cluster version revision keys bytes used_bytes quota_bytes \
        member_ids member_names member_urls learner_ids
}

# observe sets state. A wrong certificate, URL or data directory must not pass for an outage.
observe() {
    local result
    state=stopped conflict='' metrics='' other_data=''
    if ! find_endpoint; then
        state=unknown conflict="Docker does not tell the address of etcd's container"
        return 0
    fi
    if [[ -z $endpoint ]]; then
        result='curl error 7'
    else
        metrics=$(ask /metrics --max-time 5) && result=$(health 'exclude=NOSPACE&exclude=CORRUPT') || result="curl error $?"
    fi
    case $result in
        200) state=serving ;;
        503) state=no-quorum ;;
        "curl error 28") ! is_database_open || state=no-answer ;;
        "curl error 7") ! is_database_open || state=unknown conflict="etcd runs here, but not at $endpoint: correct client_url" ;;
        *)
            [[ $result != curl* ]] || result=$(ask /health --show-error --max-time 2 2>&1 >/dev/null | head -n 1) || true
            state=unknown conflict="cannot tell whether etcd serves at $endpoint (${result:-no answer}): check client_url and the certificates"
            ;;
    esac
    if [[ $result == [25]0[03] ]] && ! is_database_open; then
        other_data=yes conflict="etcd answers at $endpoint, but does not use the data in $data_dir: correct data_dir"
    fi
    # An etcd that answers from other data may be a member whose files were deleted.
    if [[ $is_default_etcd || ($is_empty_host && $state != stopped && -z $other_data) ]]; then
        state=empty conflict='' metrics='' other_data=''
    fi
}

is_database_open() { [[ -e $db ]] && ! flock --shared --nonblock 0 <"$db"; }

# find_endpoint sets endpoint to the URL for clients on this host. It is empty if a container has no address.
find_endpoint() {
    local address
    endpoint=$client_url
    [[ $client_port ]] || return 0
    address=$(each_container inspect --format '{{range .NetworkSettings.Networks}}{{.IPAddress}} {{end}}') || return
    endpoint=
    [[ $address != [0-9]* ]] || endpoint=http://${address%% *}:$client_port
}

request() { curl -q --silent --noproxy '*' --max-time 10 "$@"; }

# ask PATH OPTION...
ask() { request ${ca_file:+--cacert "$ca_file"} ${cert_file:+--cert "$cert_file" --key "$key_file"} "${@:2}" "$endpoint$1"; }

# The host asks its own etcd, whose peer certificate may be self-signed. The peer port offers HTTP/2, but only for gRPC.
ask_peer() {
    request --fail --http1.1 --insecure --connect-timeout 2 ${peer_cert_file:+--cert "$peer_cert_file" --key "$peer_key_file"} \
        "${@:2}" "$peer_url$1"
}

health() { ask "/health?$1" --output /dev/null --write-out '%{http_code}'; }

read_metrics() {
    metrics=$'\n'$(grep -E '^etcd_(debugging_mvcc|mvcc|server)_' <<<"$metrics")
    metric revision etcd_debugging_mvcc_current_revision
    metric keys etcd_debugging_mvcc_keys_total
    metric bytes etcd_mvcc_db_total_size_in_bytes
    metric used_bytes etcd_mvcc_db_total_size_in_use_in_bytes
    metric quota_bytes etcd_server_quota_backend_bytes # it stays empty if it is negative, which means that there is no quota
    [[ ! $metrics =~ server_version=\"([^\"]+) ]] || version=${BASH_REMATCH[1]}
}

# metric VARIABLE NAME
metric() { [[ $metrics =~ $'\n'$2\ ([0-9.e+]+) ]] && printf -v "$1" %.0f "${BASH_REMATCH[1]}"; }

read_member_list() {
    local list
    list=$(ask_peer /members --include) || list=$(ask /v3/cluster/member/list --fail --data '{}' --max-time 2) ||
        { [[ $state == serving ]] && list=$(run_etcdctl 5 member list --write-out json 2>/dev/null); } || return
    [[ ! ${list,,} =~ x-etcd-cluster-id:\ ([0-9a-f]+) ]] || cluster=${BASH_REMATCH[1]}
    [[ ! $list =~ \"cluster_id\":\ *\"?([0-9]+) ]] || printf -v cluster %x "${BASH_REMATCH[1]}"
    parse_members "$list"
}

read_alarms() {
    [[ $(health '') == 503 ]] || return 0
    [[ $(health exclude=CORRUPT) != 503 ]] || alarms+=' NOSPACE'
    [[ $(health exclude=NOSPACE) != 503 ]] || alarms+=' CORRUPT'
    [[ $(health 'exclude=NOSPACE&exclude=CORRUPT') == 200 ]] || state=no-quorum alarms='' # the leader has gone meanwhile
}

# try_write sends a transaction whose put is in the branch that is not taken. It passes the quota, the alarms and the log as any
# write does (costTxn in server/storage/quota.go), but leaves no key, no revision and no event.
try_write() {
    local output='' key=etcd-recovery
    find_endpoint
    if [[ -z $auth ]]; then
        output=$(ask /v3/kv/txn --show-error --data "{\"failure\":[{\"request_put\":{\"key\":\"$(printf %s "$key" | base64)\"}}]}" 2>&1) || true
        [[ ! $output =~ \"succeeded\":\ *true ]] || return 0
    fi

    if [[ $auth == password && -z $etcd_user ]]; then
        echo "untested_write ETCDCTL_USER is not set"
    elif has_tool etcdctl; then
        retry 20 send_transaction "$key"
    elif [[ $auth || $output == *404* || $output == *'Not Found'* ]]; then
        echo "untested_write $host lacks etcdctl"
    else
        die "etcd has answered: ${output:-nothing}"
    fi
}

send_transaction() { printf '\n\nput %s 1\n\n' "$1" | run_etcdctl 10 txn; }
