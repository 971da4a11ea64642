# Finds the archives of backup.sh, by their names.

declare -A names_in=() # the files of each directory that was searched. A directory ends with a slash.
destinations=()        # the ways to reach the job's destination
has_searched=''
declare -A last_saved=() # the name of the last archive that each host has written
declare -A first_archive=() last_archive=()

# list_directory DIRECTORY fills names_in. The storage may hang in an outage.
list_directory() {
    [[ -z ${names_in[$1]+set} ]] || return 0
    names_in[$1]=''
    if (timeout=20 && fetch_listing "${1%/}") &>/dev/null; then names_in[$1]=$(<"$scratch/listing"); fi
}

# search_destinations sets destinations. The hosts are asked too, because this machine may lack backup.conf or the mount.
search_destinations() {
    local host directory directories timeout=20
    [[ -z $has_searched ]] || return 0
    has_searched=yes
    try_step "${usable[*]}" report_destination || true
    directories=("$(backup_setting destination)")
    for host in "${usable[@]}"; do directories+=("${seen[$host,destination]:-}"); done

    for directory in "${directories[@]}"; do
        [[ $directory == /* || $directory == s3://* ]] || continue
        directory=${directory%/}/
        ! is_among "$directory" "${destinations[@]}" || continue
        destinations+=("$directory")
        list_directory "$directory"
    done
    for host in "${usable[@]}"; do
        last_saved[$host]=${seen[$host,last_saved]:-}
        [[ ${seen[$host,archives]:-} ]] || continue
        directory=$host:${seen[$host,destination]%/}/
        destinations+=("$directory")
        names_in[$directory]=${seen[$host,archives]// /$'\n'}
    done
}

# all_names DIRECTORY... prints the names of their files, in the order of the archives' times.
all_names() {
    local directory
    for directory; do printf '%s\n' "${names_in[$directory]}"; done | LC_ALL=C sort -u
}

# path_of NAME DIRECTORY... prints the file's path in the first directory that has it.
path_of() {
    local directory
    for directory in "${@:2}"; do
        [[ $'\n'${names_in[$directory]}$'\n' == *$'\n'"$1"$'\n'* ]] || continue
        echo "$directory$1"
        return
    done
}

# directory_of FILE
directory_of() { if [[ $1 == */* ]]; then echo "${1%/*}/"; else echo ./; fi; }

# index_archives DIRECTORY... sets first_archive and last_archive to names, by cluster ID, and newest_archive and newest_cluster.
index_archives() {
    local file archive_time archive_revision archive_cluster archive_host
    first_archive=() last_archive=() newest_archive='' newest_cluster=none
    for file; do list_directory "$file"; done
    while IFS='' read -r file; do
        parse_archive_name "$file" || continue
        newest_archive=$file newest_cluster=${archive_cluster:-none}
        first_archive[$newest_cluster]=${first_archive[$newest_cluster]:-$file} last_archive[$newest_cluster]=$file
    done < <(all_names "$@")
}

# choose_archive HOST ARCHIVE sets archive to the host's last one up to the same hour, or else to its first. It fails without one.
# Later files may not fit the snapshot, as after a change of Kubernetes' encryption key. It prefers those of the same cluster ID.
choose_archive() {
    local named=${2##*/} directory candidate candidates='' series=${2##*/} chosen='' next='' hour=etcd-YYYYMMDDTHH
    archive=$2
    [[ -z $(archives_of "$1" <<<"$named") ]] || return 0

    directory=$(directory_of "$2")
    list_directory "$directory"
    if parse_archive_name "$named"; then
        candidates=$(all_names "$directory" | archives_of "$1" "$archive_cluster")
        for candidate in $(all_names "$directory" | archives_of "$archive_host" "$archive_cluster"); do
            series+=$'\n'$candidate
            [[ $next || ! $candidate > $named ]] || next=${candidate%%Z-*}
        done
    fi
    for candidate in ${candidates:-$(all_names "$directory" | archives_of "$1")}; do
        [[ -z $chosen || -z $next || ${candidate%%Z-*} < $next ]] || break # the next round of backups has begun
        [[ $chosen && ${candidate:0:${#hour}} > ${named:0:${#hour}} ]] || chosen=$candidate
    done
    [[ $chosen ]] || return
    archive=$directory$chosen
    [[ $candidates ]] || warn "$chosen may be from a different cluster than $named: its name has a different cluster ID."
    [[ $(sort -u <<<"$series"$'\n'"$chosen" | grep -C 2 -xF "$chosen") == *"$named"* ]] ||
        warn "$chosen is several backups away from $named, so its certificates and keys may not fit."
}

# choose_newest_archive HOST sets archive to the host's last one at the destination. It fails without one.
# It prefers those of the hosts' cluster, because a copy on spare machines may write to the same place.
choose_newest_archive() {
    local member=${survivor:-$newest} cluster chosen=''
    search_destinations
    cluster=$(cluster_id_of "$member")
    [[ -z $cluster ]] || chosen=$(all_names "${destinations[@]}" | archives_of "$1" "$cluster" | tail -n 1)
    if [[ -z $chosen ]]; then
        chosen=$(all_names "${destinations[@]}" | archives_of "$1" | tail -n 1)
        [[ $chosen ]] || return
        [[ -z $member ]] || warn "$chosen may be from before a recovery, or from a different cluster than $member, whose ID is ${cluster:-not known}."
    fi
    archive=$(path_of "$chosen" "${destinations[@]}")
}

# cluster_id_of HOST prints it as in the name of an archive. Only a running etcd reports it. Otherwise the host's last backup has it.
cluster_id_of() {
    if [[ ${seen[$1,cluster]:-} ]]; then
        printf %16s "${seen[$1,cluster]}" | tr ' ' 0
    elif [[ $1 ]] && parse_archive_name "${last_saved[$1]:-}"; then
        echo "$archive_cluster"
    fi
}
