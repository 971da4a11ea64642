# What restore.sh and rebuild.sh decide before they replace data: which hosts take part, and what would be lost.
# The source is the snapshot or the survivor's database.

survivor=''
declare -A is_given_up=() # the hosts of a serving cluster that the operator has agreed to stop

# use_snapshot NAME makes $snapshot the source.
use_snapshot() {
    source_id=$(snapshot_id "$snapshot")
    read_database "$snapshot" || die "$1 is damaged, or not an etcd snapshot"
    source_name=$1 source_revision=$db_revision source_key_revision=$db_key_revision
    source_ids=$member_ids source_names=$member_names source_urls=$member_urls
    source_bytes=$(($(wc -c <"$snapshot")))
}

choose_survivor() {
    is_among "$1" "${hosts[@]}" || die "$1 is not one of ${hosts[*]}"
    survivor=$1 source_id=survivor-$1
}

# use_survivor makes the database of $survivor the source.
use_survivor() {
    is_among "$survivor" "${hosts[@]}" || die "$survivor is unreachable or left out, so its data cannot be used"
    source_name="the data of $survivor" source_revision=${seen[$survivor,data_revision]:-0}
    source_ids=${seen[$survivor,history]:-} source_names=${seen[$survivor,member_names]:-} source_urls=${seen[$survivor,member_urls]:-}
    source_bytes=$((${seen[$survivor,bytes]:-0} + (16 << 20))) # etcd allocates its file ahead
}

# choose_hosts leaves out those that --without names, and those that are gone.
choose_hosts() {
    local host
    for host in "${without[@]}"; do is_among "$host" "${hosts[@]}" "${patroni_host[@]}" || die "$host is not one of ${hosts[*]}"; done
    leave_out "${without[@]}"
    ((${#hosts[@]})) || die "--without leaves no host"
    begin_recovery
    ((${#usable[@]})) || require_no_problems "${hosts[@]}"
    for host in "${hosts[@]}"; do [[ ${seen[$host,state]} != unreachable ]] || leave_out "$host"; done
    find_undeclared_patroni "${survivor:-$newest}"
    with_patroni check_patroni
}

# with_patroni COMMAND... Only a cluster with Patroni has patroni.bash.
with_patroni() { if ((${#patroni_nodes[@]})); then "$@"; fi; }

# find_undeclared_patroni [HOST] searches the snapshot, and the data of a host, which may have nodes that were added later.
find_undeclared_patroni() {
    local key keys='' undeclared=()
    [[ -z $snapshot ]] || keys=$(print_patroni_keys "$snapshot")
    if has_data "${1:-}"; then
        step "$1" print_patroni_keys "${seen[$1,data_dir]}/member/snap/db"
        keys+=$'\n'$(<"$scratch/$1.out")
    fi
    while read -r key; do
        [[ $key ]] || continue
        is_known_patroni_key "$key" || undeclared+=("${key%/initialize}")
    done < <(LC_ALL=C sort -u <<<"$keys")
    ((${#undeclared[@]})) || return 0
    problems+=("the data has keys of a Patroni that is not declared, and old keys can make it discard committed rows: ${undeclared[*]}
  Declare each of its hosts in cluster.yaml, as 'NAME: {etcd: false, units: [patroni]}', copy its settings to the cluster's directory, and
  run 'firedrill runbook update'. If it is gone, or you recover it yourself as 'firedrill help patroni' describes, which you must if it
  runs in a container, add this line to the end of your facts: ignored_patroni+=(${undeclared[*]@Q})")
}

# is_known_patroni_key KEY reports whether the facts declare or ignore its node or its cluster.
is_known_patroni_key() {
    local node prefix
    for node in "${patroni_nodes[@]}"; do
        if [[ $1 == "$node" || $1 == "${node%/members/*}/initialize" ]]; then return 0; fi
    done
    for prefix in "${ignored_patroni[@]}"; do
        if [[ $1/ == "${prefix%/}"/* ]]; then return 0; fi
    done
    return 1
}

# review_snapshot checks the hosts, and asks all questions of a restore. The snapshot is copied while the operator reads.
review_snapshot() {
    [[ $has_upload_begun ]] || check_space "$source_bytes" "${hosts[@]}"
    review_source "${hosts[@]}"
    confirm_newer_copies "$source_name" "$source_revision"
    claim "${hosts[@]}"
    [[ $has_upload_begun ]] || start_upload
    confirm_new_cluster "Restore $source_title on ${hosts[*]}, and lose all later writes?" "${hosts[@]}"
}

# review_survivor checks the hosts, and asks all questions of a rebuild.
review_survivor() {
    use_survivor
    check_space "$source_bytes" "${hosts[@]}"
    check_local_space "$source_bytes"
    review_source "${hosts[@]}"
    confirm_newer_copies "$source_name" "$source_revision"
    warn_of_needless_rebuild
    claim "${hosts[@]}"
    confirm_new_cluster "Replace the data on ${hosts[*]} with that of $survivor?" "${hosts[@]}"
}

# review_source HOST... compares the source with the data that it would replace.
review_source() {
    local host
    require_usable_source "$@"
    confirm_replaced_data "$@"

    for host; do
        [[ -z ${seen[$host,serves_v2]:-} ]] || warn "enable-v2 is set. The new cluster will have no v2 keys."
        if ((source_bytes > ${seen[$host,next_quota_bytes]:-$source_bytes})); then
            warn "The data may exceed the quota on $host, and etcd would then refuse writes. Raise quota-backend-bytes there."
        fi
    done
    warn_of_stored_alarms
}

# A restore keeps the alarms, although their members are gone.
warn_of_stored_alarms() {
    local stored_alarms=${seen[$survivor,stored_alarms]:-}
    [[ -z $snapshot ]] || read_stored_alarms "$snapshot"
    if [[ $stored_alarms == *CORRUPT* ]]; then
        warn "$source_name has the alarm CORRUPT, so it may be damaged, and etcd will refuse writes. Use other data if you can." \
            "Otherwise run 'etcdctl alarm disarm' when the verification has failed, and then this command again."
    elif [[ $stored_alarms ]]; then
        warn "$source_name has the alarm NOSPACE, so etcd will refuse writes. Run free-quota.sh when the verification has failed."
    fi
}

# confirm_replaced_data HOST...
confirm_replaced_data() {
    [[ -z $rolls_back ]] || confirm_rollback "$@"
    confirm_loss "$@"
}

# require_usable_source HOST... precedes every change of these hosts.
require_usable_source() {
    check_fencing
    require_no_problems "${hosts[@]}"
    refuse_working_cluster "$@"
    if [[ $survivor ]] && ((source_revision <= 1)); then
        die "$survivor has no usable data. $(advise_on_state)"
    fi
    confirm_foreign_source
    review_authentication
    with_patroni confirm_missing_etcdctl
}

# The first host changes Patroni's keys, after etcd has started.
confirm_missing_etcdctl() {
    [[ ${seen[${hosts[0]},lacks_etcdctl]:-} ]] || return 0
    warn "${hosts[0]} lacks etcdctl, with which the script recovers Patroni. Answer no, and install it."
    confirm "Do you want to restore etcd, although Patroni and PostgreSQL will stay stopped?" anyway
}

# refuse_working_cluster HOST... A cluster that is behind the source has lost data, as when empty hosts have formed it.
refuse_working_cluster() {
    local host refusal
    for host; do
        [[ ${seen[$host,state]} == serving && -z $undoes ]] || continue
        if has_data "$host" && is_foreign; then
            refusal="etcd on $host has quorum, and $source_name is from a different cluster. To use it anyway, stop etcd on every host first."
            if [[ $rolls_back ]]; then die "$refusal"; else no_disaster "$refusal"; fi
        elif [[ -z $rolls_back ]] && ((${seen[$host,revision]:-$source_revision} >= source_revision)); then
            no_disaster "etcd on $host has quorum, so its data is kept. --check says what else to do. $(advise_rollback)"
        fi
    done
}

confirm_foreign_source() {
    is_foreign || return 0
    warn "$source_name has the members $source_names, at $source_urls. None of them is a member of this cluster."
    confirm "Do you want to use the data of ANOTHER cluster?" foreign
}

# is_foreign reports whether the source has members, and none of them has the name and the peer URL of one of the hosts.
is_foreign() {
    local names urls at host
    read -ra names <<<"$source_names"
    read -ra urls <<<"$source_urls"
    for at in "${!urls[@]}"; do
        for host in "${!peer_url[@]}"; do
            [[ ${urls[at]} != "${peer_url[$host]}" || ${names[at]} != "${name[$host]// /}" ]] || return 1
        done
    done
    ((${#urls[@]}))
}

# confirm_loss HOST... asks before data is replaced that the source does not contain. A serving cluster has its own question.
confirm_loss() {
    local host revision losing=()
    for host; do
        [[ ${seen[$host,state]} != serving && -z ${is_given_up[$host]:-} && $host != "$survivor" ]] || continue
        revision=${seen[$host,data_revision]:-0}
        if has_unread_data "$host"; then
            warn "$host has a database that cannot be read. It may be newer than $source_name."
            [[ -z $survivor ]] || confirm "Ignore the database of $host?"
        elif ! is_contained "$host" "$source_revision" "$source_ids"; then
            losing+=("$host (revision $revision)")
            describe_loss "$host"
        fi
    done
    ((${#losing[@]} == 0)) || confirm "Do you want to lose the data of ${losing[*]}?" discard
}

describe_loss() {
    local revision=${seen[$1,data_revision]} restored=${seen[$1,record_restored_revision]:-0} original=${seen[$1,record_source_revision]:-0}
    if ((original < source_revision && source_revision < restored && restored < revision)); then
        warn "$1 was restored from revision $original, which is older than $source_name." \
            "Since then it has accepted $((revision - restored)) NEWER writes."
        [[ $survivor ]] || return 0 # those are no reason to keep an older backup
    elif ((revision > source_revision)); then
        warn "$1 has NEWER data: revision $revision, and $source_name only $source_revision."
    else
        warn "$1 has data with another history than $source_name, so it may have other writes."
    fi
    [[ $1 != "$newest" || ${#peer_url[@]} == 1 ]] || say "  To keep that data, answer no, and run: rebuild.sh $1" >&2
}

# confirm_new_cluster QUESTION HOST... The hosts are those whose data will be replaced.
confirm_new_cluster() {
    local host written=()
    for host in "${@:2}"; do
        [[ ${seen[$host,state]} == serving && -z ${is_given_up[$host]:-} ]] || continue
        [[ $undoes ]] || warn "etcd on $host has quorum, but is behind $source_name. It will be stopped, and its data moved aside."
        [[ ${seen[$host,revision]} == 1 ]] || written+=("$host")
    done
    ((${#unknown_members[@]} == 0)) || warn "Continue only if the members at ${unknown_members[*]} are fenced, so that they cannot return."
    say "Check that these are the right machines, and that etcd has no other members."
    has_hook stop_clients || say "First stop the clients that old data can mislead, such as a kube-apiserver on another host."
    [[ -z $auth || $survivor ]] || say "etcd's users, roles and passwords go back to those in $source_name."
    confirm "$1"

    ((${#written[@]} == 0)) || confirm "Stop the cluster that serves on ${written[*]}, and lose its writes?" stop
    for host in "${written[@]}"; do is_given_up[$host]=yes; done
    ((${#left_out[@]})) || return 0
    say "The new cluster leaves out ${left_out[*]}. If etcd runs there again, it can serve old data, and accept writes." >&2
    confirm "Have you fenced ${left_out[*]}: powered off, cut off from clients, or with etcd disabled?" fenced
}

# check_fencing looks for an etcd outside the new cluster. In a partition, ssh may reach a host that the others cannot.
check_fencing() {
    local host urls=("${unknown_members[@]}")
    ((${#usable[@]})) || return 0
    for host in "${left_out[@]}"; do
        [[ -z ${seen[$host,conflict]:-} ]] || problems+=("etcd may still run on $host: ${seen[$host,conflict]}")
        case ${seen[$host,state]} in
            serving | no-*) problems+=("etcd still runs on $host, but is left out, which can split the cluster: stop it") ;;
            *) urls+=("${peer_url[$host]}") ;;
        esac
    done
    if still_answers "${urls[@]}"; then
        problems+=("etcd still runs at $answering, but is left out, which can split the cluster: stop it, or let this script reach it")
    fi
}
