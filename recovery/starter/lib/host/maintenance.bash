# Requests to the etcd on this host that hash, compact or defragment its data.

# hash_data REVISION. After a restore, the newest revision is compacted until the next write. etcd then hashes it only under the
# number 0.
hash_data() {
    local line
    find_endpoint
    health 'exclude=NOSPACE&exclude=CORRUPT' >/dev/null # its linearizable read lets this member catch up
    line=$(run_etcdctl "$timeout" endpoint hashkv --rev "$1" || run_etcdctl "$timeout" endpoint hashkv)
    echo "hash $(cut -d , -f 2 <<<"$line")"
}

# compact_history REVISION. With --physical, the request returns when this member has removed the old revisions.
compact_history() {
    local output
    output=$(run_etcdctl "$timeout" compact --physical "$1" 2>&1) || [[ $output == *"has been compacted"* ]] || die "$output"
}

defragment_database() { run_etcdctl "$timeout" defrag >&2; }

# etcdctl disarms all alarms. etcd raises NOSPACE again if it applies.
disarm_alarms() { retry 30 run_etcdctl 20 alarm disarm; }
