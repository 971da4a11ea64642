# Prepares this host to join a cluster, and changes the members of the cluster that serves here.

adopt_settings() {
    local configured_name url
    configured_name=$(setting name)
    if [[ -z $configured_name && $(setting initial-cluster), =~ ([^,]+)="$configured_url", ]]; then
        configured_name=${BASH_REMATCH[1]}
    fi
    echo "name $configured_name"
    [[ -z $checks_only && $configured_url && $configured_url != "$peer_url" ]] || return 0
    peer_url=$configured_url
    url=$(setting advertise-client-urls)
    [[ -z $url ]] || client_url=${url%%,*}
    report client_url
}

check_join() {
    local parent=${wal_dir%/*}
    sed -E "$state_edit" "$state_file" | grep -Eiq '^[^#]*initial.cluster.state.*existing' ||
        problem "state_edit does not fit ${state_file:-this host}: update the facts"
    if [[ $members_edit ]]; then
        sed -E "$members_edit" "$members_file" | grep -q '^[^#]*@MEMBERS@' || problem "members_edit does not fit $members_file: update the facts"
    fi

    # etcd creates a new log next to its directory, and renames it.
    [[ $wal_dir ]] || return 0
    ! mountpoint -q "$wal_dir" || problem "$wal_dir is a mount point, so it cannot be replaced"
    [[ $parent == "$data_dir" ]] || has_new_log_disk || etcd_may -w "$(nearest_directory "${parent:-/}")" ||
        problem "etcd cannot create its log: the user $user must be able to write to $parent"
}

# has_new_log_disk reports whether the log will be on a file system that has nothing but etcd's data. A new one belongs to root.
has_new_log_disk() {
    local parent=${wal_dir%/*}
    [[ $parent ]] && mountpoint -q "$parent" &&
        [[ -z $(find "$parent/" -mindepth 1 -maxdepth 1 ! -name lost+found ! -path "$data_dir") ]]
}

# prepare_join INITIAL_CLUSTER
prepare_join() {
    enter_phase clearing
    if [[ $user ]] && has_new_log_disk; then chown "$user" "${wal_dir%/*}"; fi
    edit_settings "$state_file" "$state_edit"
    edit_settings "$members_file" "${members_edit//@MEMBERS@/$1}"
    discard_staged_files
    keep_origin
    move_data_aside
}

# edit_settings FILE EDIT keeps a copy of the original file.
edit_settings() {
    local aside=$data_dir/before-$stamp
    [[ $2 ]] || return 0
    install -d -m 700 "$aside"
    [[ -e $aside/${1##*/} ]] || install -m 600 -t "$aside" "$1"
    sed -E --in-place --follow-symlinks "$2" "$1"
    flush "$1" "${1%/*}"
}

# list_members prints "ID, STATUS, NAME, PEER_URL, CLIENT_URLS, IS_LEARNER" for each member.
list_members() { run_etcdctl 20 member list; }

# member_at PEER_URL prints a line of that list.
member_at() { list_members | grep -F ", $1, "; }

# The functions below read the member list after a failure, because a request that timed out may still have taken effect.

# remove_member ID
remove_member() {
    local list
    run_etcdctl 20 member remove "$1" && return
    list=$(list_members) && [[ $list != *"$1, "* ]]
}

# add_learner NAME PEER_URL
add_learner() { run_etcdctl 20 member add "$1" --learner --peer-urls "$2" || [[ $(member_at "$2") == *', true' ]]; }

# promote_learner PEER_URL
promote_learner() {
    local line
    line=$(member_at "$1") || true
    [[ $line == *', started, '* ]] || die "the member at $1 is not listed as started"
    run_etcdctl 20 member promote "${line%%,*}" >&2 || [[ $(member_at "$1") == *', false' ]]
}

# remove_learner PEER_URL
remove_learner() {
    local list line
    list=$(list_members) || return
    line=$(grep -F ", $1, " <<<"$list") || return 0
    [[ $line == *', true' ]] && remove_member "${line%%,*}"
}
