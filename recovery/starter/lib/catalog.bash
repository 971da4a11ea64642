# Finds the archives of backup.sh, by their names.
# shellcheck disable=SC2034,SC2154 # the files of the library share their variables

declare -A names_in=() # the files of each directory that was searched. A directory ends with a slash.
destinations=()        # the ways to reach the job's destination
has_searched=''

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

# choose_archive HOST ARCHIVE sets archive to the host's last one up to the same hour, or else to its first. It fails without one.
# Later files may not fit the snapshot, as after a change of Kubernetes' encryption key. It prefers those of the same cluster ID.
choose_archive() {
    local named=${2##*/} directory candidate candidates='' chosen='' next='' hour=etcd-YYYYMMDDTHH
    archive=$2
    [[ -z $(archives_of "$1" <<<"$named") ]] || return 0

    directory=$(directory_of "$2")
    list_directory "$directory"
    if parse_archive_name "$named"; then
        candidates=$(all_names "$directory" | archives_of "$1" "$archive_cluster")
        for candidate in $(all_names "$directory" | archives_of "$archive_host" "$archive_cluster"); do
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
    [[ ${chosen%%T*} == "${named%%T*}" ]] || warn "$chosen is from a different day than $named, so its certificates and keys may not fit."
}

# choose_newest_archive HOST sets archive to the host's last one at the destination. It fails without one.
# It prefers those of the hosts' cluster, because a copy on spare machines may write to the same place.
choose_newest_archive() {
    local member=${survivor:-$newest} cluster chosen='' archive_time archive_cluster archive_host
    search_destinations
    cluster=$(cluster_id_of "$member")
    if [[ $survivor && -z $cluster ]] && read_newest_backup && parse_archive_name "${backup_name##*/}"; then
        chosen=$(all_names "${destinations[@]}" | archives_of "$1" "$archive_cluster" | tail -n 1)
    elif [[ $cluster ]]; then
        chosen=$(all_names "${destinations[@]}" | archives_of "$1" "$cluster" | tail -n 1)
    fi
    if [[ -z $chosen ]]; then
        chosen=$(all_names "${destinations[@]}" | archives_of "$1" | tail -n 1)
        [[ $chosen ]] || return
        if [[ $cluster ]]; then
            warn "$chosen lacks the cluster ID of $member, so it is from before a recovery, or from a different cluster."
        elif [[ $member ]]; then
            warn "$chosen may be from a different cluster than $member, whose cluster ID is not known."
        fi
    fi
    archive=$(path_of "$chosen" "${destinations[@]}")
}

# cluster_id_of HOST prints it as in the name of an archive. Only a running etcd reports it.
cluster_id_of() { [[ -z ${seen[$1,cluster]:-} ]] || printf %16s "${seen[$1,cluster]}" | tr ' ' 0; }

# find_newest_backups sets newest_backups to the last archive of each cluster ID at the destination, with the newest first.
find_newest_backups() {
    local file clusters=() archive_time archive_cluster archive_host
    search_destinations
    newest_backups=()
    while IFS='' read -r file; do
        if parse_archive_name "$file" && ! is_among "${archive_cluster:-none}" "${clusters[@]}"; then
            clusters+=("${archive_cluster:-none}")
            newest_backups+=("$(path_of "$file" "${destinations[@]}")")
        fi
    done < <(all_names "${destinations[@]}" | LC_ALL=C sort -r)
}

# The timer delays each host's backup by up to 15 minutes. The rest is a margin for their clocks.
round_minutes=20

# find_later_archive ARCHIVE sets archive to the last one next to it or at the destination, and fails if none is later.
# It sets is_same_round if all later ones belong to the named one's round of backups, in which each host takes one.
find_later_archive() {
    local named=${1##*/} directory file chosen='' minutes archive_time archive_cluster archive_host
    parse_archive_name "$named" || return
    local time=$archive_time cluster=$archive_cluster host=$archive_host round=()
    directory=$(directory_of "$1")
    list_directory "$directory"
    search_destinations
    is_same_round=yes minutes=$(minutes_of "$time")
    while IFS='' read -r file; do
        parse_archive_name "$file" || continue
        if [[ $archive_time > $time ]]; then
            chosen=$file
            if [[ -z $is_same_round || $archive_cluster != "$cluster" ]] || is_among "$archive_host" "$host" "${round[@]}" ||
                (($(minutes_of "$archive_time") - minutes > round_minutes)); then
                is_same_round=''
            else
                round+=("$archive_host")
            fi
        elif [[ $archive_cluster == "$cluster" ]] && ((minutes - $(minutes_of "$archive_time") <= round_minutes)); then
            ! is_among "$archive_host" "${round[@]}" || round=() # a host's second archive begins a new round
            round+=("$archive_host")
        fi
    done < <(all_names "$directory" "${destinations[@]}")
    [[ $chosen ]] && archive=$(path_of "$chosen" "$directory" "${destinations[@]}")
}

# minutes_of YYYYMMDDTHHMMSSZ counts from an arbitrary day. The year begins in March, so that a leap day is its last.
minutes_of() {
    local year=$((10#${1:0:4})) month=$((10#${1:4:2})) days
    ((month > 2)) || year=$((year - 1)) month=$((month + 12))
    days=$((365 * year + year / 4 - year / 100 + year / 400 + (153 * (month - 3) + 2) / 5 + 10#${1:6:2}))
    echo $(((days * 24 + 10#${1:9:2}) * 60 + 10#${1:11:2}))
}
