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
# It prefers those of the cluster that runs, because a copy on spare machines may write to the same place.
choose_newest_archive() {
    local cluster='' chosen=''
    search_destinations
    [[ -z $newest || -z ${seen[$newest,cluster]:-} ]] || cluster=$(printf %16s "${seen[$newest,cluster]}" | tr ' ' 0)
    [[ -z $cluster ]] || chosen=$(all_names "${destinations[@]}" | archives_of "$1" "$cluster" | tail -n 1)
    if [[ -z $chosen ]]; then
        chosen=$(all_names "${destinations[@]}" | archives_of "$1" | tail -n 1)
        [[ $chosen ]] || return
        [[ -z $cluster ]] || warn "$chosen lacks the cluster ID of $newest, so it is from before a recovery, or from a different cluster."
    fi
    archive=$(path_of "$chosen" "${destinations[@]}")
}

# find_newest_backup sets archive to the last one of any host at the destination. It fails without one.
find_newest_backup() {
    local file chosen='' archive_time archive_cluster archive_host
    search_destinations
    while IFS='' read -r file; do
        ! parse_archive_name "$file" || chosen=$file
    done < <(all_names "${destinations[@]}")
    [[ $chosen ]] && archive=$(path_of "$chosen" "${destinations[@]}")
}

# find_later_archive ARCHIVE sets archive to the last one next to it or at the destination. It fails if that belongs to the same round
# of backups: the hosts of a cluster take theirs within an hour, and one each.
find_later_archive() {
    local named=${1##*/} directory file chosen='' is_later='' archive_time archive_cluster archive_host
    parse_archive_name "$named" || return
    local time=$archive_time cluster=$archive_cluster round=("$archive_host")
    directory=$(directory_of "$1")
    list_directory "$directory"
    search_destinations
    while IFS='' read -r file; do
        parse_archive_name "$file" || continue
        [[ $archive_time > $time ]] || continue
        chosen=$file
        if [[ $is_later || $archive_cluster != "$cluster" ]] || is_among "$archive_host" "${round[@]}" ||
            (($(minutes_of "$archive_time") - $(minutes_of "$time") > 60)); then
            is_later=yes
        else
            round+=("$archive_host")
        fi
    done < <(all_names "$directory" "${destinations[@]}")
    [[ $is_later ]] && archive=$(path_of "$chosen" "$directory" "${destinations[@]}")
}

# minutes_of YYYYMMDDTHHMMSSZ counts from an arbitrary day. The year begins in March, so that a leap day is its last.
minutes_of() {
    local year=$((10#${1:0:4})) month=$((10#${1:4:2})) days
    ((month > 2)) || year=$((year - 1)) month=$((month + 12))
    days=$((365 * year + year / 4 - year / 100 + year / 400 + (153 * (month - 3) + 2) / 5 + 10#${1:6:2}))
    echo $(((days * 24 + 10#${1:9:2}) * 60 + 10#${1:11:2}))
}
