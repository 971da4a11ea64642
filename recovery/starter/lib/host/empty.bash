# Recognizes a machine that lacks etcd's files, and checks what it needs besides those in its archive.

# is_empty follows read_record and read_settings. It sets lacks.
is_empty() { lacks_files && ! may_run_member; }

lacks_files() {
    local files file missing=()
    IFS=: read -ra files <<<"$tls_files"
    if [[ $names_peer_url ]]; then
        ! lacks_settings || missing+=("etcd's settings")
    elif [[ $state_file ]]; then
        files+=("$state_file")
    else
        files+=("${config_files[@]}") # a last resort, because the list has the files of all hosts
    fi
    for file in ${manifest:+"$manifest"} "${files[@]}"; do
        [[ -e $file ]] || missing+=("$file")
    done
    [[ ${record[phase]} != installing ]] || missing+=("the rest of an interrupted installation")

    case ${#missing[@]} in
        0) return 1 ;;
        1) lacks=${missing[0]} ;;
        2) lacks="${missing[0]} and ${missing[1]}" ;;
        *) lacks="${missing[0]}, ${missing[1]} and other files" ;;
    esac
}

# A package may start etcd when it is installed, as Debian's does. That etcd is the only member of its own cluster, at the default
# peer URL (DefaultInitialAdvertisePeerURLs in server/embed/config.go).
default_peer_url=http://localhost:2380

has_default_database() { read_database "$db" && [[ $db_revision == 1 && $member_urls == "$default_peer_url" ]]; }

# runs_default_etcd also finds one that etcd's unit has started with data outside data_dir.
runs_default_etcd() {
    [[ $peer_url != "$default_peer_url" ]] || return
    parse_members "$(request --fail --max-time 2 "$default_peer_url/members")"
    [[ $member_urls == "$default_peer_url" ]] || return
    is_database_open || { [[ $unit ]] && systemctl is-active --quiet "$unit"; } || return
    [[ $(request --fail --max-time 2 http://localhost:2379/metrics) == *$'\netcd_debugging_mvcc_current_revision 1\n'* ]]
}

# Without certificates, etcd cannot be asked.
may_run_member() {
    if is_database_open; then
        ! has_default_database
    else
        [[ $(try_ports "$peer_url") != answering ]] && ! runs_default_etcd
    fi
}

# check_empty_host follows is_empty. Units may be in the archive, but programs and users are not.
check_empty_host() {
    local address
    report lacks
    [[ -z $user || $user != *[!0-9]* ]] || id "$user" &>/dev/null || problem "the user $user is missing: create it, or install etcd's package"
    case $supervisor in
        systemd)
            if [[ $etcd == /* && ! -x $etcd ]]; then
                problem "$etcd is missing: install etcd, or correct the fact etcd"
            elif [[ $etcd && $("$etcd" --version 2>&1) =~ Version:\ ([0-9]+\.[0-9]+) && ${BASH_REMATCH[1]}. != "$etcd_version".* ]]; then
                warning "it has etcd ${BASH_REMATCH[1]}, but this script is for $etcd_version: install the release of the other hosts"
            fi
            ;;
        kubelet) check_container_runtime ;;
    esac

    address=$(host_in_url "$peer_url")
    is_local_address "$address" ||
        echo "address_doubt $address is not an address of this machine. Unless it is forwarded here, ssh leads to the wrong machine."
}

host_in_url() {
    local address=${1#*//}
    address=${address%:*}
    echo "${address//[][]/}"
}

# is_local_address NAME also succeeds for a name that does not resolve, such as that of a container.
is_local_address() {
    local address status=0
    while read -r address _; do
        [[ $address != 127.* && $address != ::1 && " $(hostname -I 2>/dev/null) " != *" $address "* ]] || return 0
        [[ $(ip route get "$address" 2>/dev/null) != local* ]] || return 0
        status=1
    done < <(timeout 5 getent ahosts "$1")
    return "$status"
}
