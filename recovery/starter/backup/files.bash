# Collects what an empty machine needs besides programs and data.

pack_files() {
    local file bytes
    read_settings || true # keeps a missing optional file from ending the search
    IFS=: read -ra required_files <<<"$tls_files"
    required_files+=("${config_files[@]}" "${extra_files[@]}")
    find_control_plane_files

    # The directories and the links are saved too, so that they keep their owners and their targets.
    list_files | sort -u | while IFS='' read -r file; do
        [[ ! -f $file ]] || list_with_parents "$file"
    done | sort -u >"$staging_dir/names"
    copy_files || copy_files || copy_files || die "cannot copy the settings and the certificates"

    bytes=$(stat -c %s "$staging_dir/files.tar.gz")
    ((bytes < 15 << 20)) || die "the settings and the certificates have $(mebibytes "$bytes") MiB, but restore.sh reads only 15: reduce extra_files"
}

# tar fails if a file or its directory changes during the copy, so the caller retries.
copy_files() { tar --create --acls --gzip --file "$staging_dir/files.tar.gz" --directory / --no-recursion --files-from "$staging_dir/names"; }

# find_control_plane_files sets is_control_plane, and control_plane_files to the files with the flags of its programs.
find_control_plane_files() {
    is_control_plane='' control_plane_files=()
    find_api_server || [[ $supervisor == kubelet ]] || return 0
    is_control_plane=yes
    case $api_supervisor in
        kubelet) control_plane_files=("${api_files[@]}") ;;
        systemd) mapfile -t control_plane_files < <(list_unit_files "${api_files[@]}") ;;
    esac
    require_encryption_config
}

# list_unit_files UNIT-FILE... prints the files of units, their drop-ins, and the links that enable them.
list_unit_files() {
    local file unit settings_files=() unit_groups
    for file; do
        unit=${file##*/}
        settings_files+=("$file" /etc/systemd/system/*.wants/"$unit")
        read_unit || true
    done
    printf '%s\n' "${settings_files[@]}"
}

# The API server's flag may have the path in its container, and no Secret can be read without that file.
require_encryption_config() {
    local config effective paths path found=() supervisor=$api_supervisor last_setting_wins=yes
    config=$(grep -Ehsv '^\s*#' "${control_plane_files[@]}" /dev/null) || true
    find_effective '--encryption-provider-config=' || return 0
    [[ $effective == /* ]] || return 0
    find_paths_on_host "$effective"
    for path in "${paths[@]}"; do
        [[ ! -f $path ]] || found+=("$path")
    done
    required_files+=("${found[@]:-$effective}")
}

# A backup without one of these files is better than none, but it must not displace a complete one.
require_all_files() {
    local file
    for file in "${required_files[@]}"; do
        [[ -e $file ]] || die "the backup lacks $file, so no old one was removed: put it back, or correct the job's facts.bash or extra_files, and install it again"
    done
}

# list_files prints paths, of which some may not exist.
list_files() {
    local file units unit_files
    read -ra units <<<"$(systemctl show --property OnFailure,OnSuccess etcd-backup.service ${unit:+"$unit"} | cut -sd = -f 2 | tr '\n' ' ')"
    units+=(etcd-backup.service etcd-backup.timer)
    mapfile -t unit_files < <(list_unit_files "${units[@]/#//etc/systemd/system/}")
    printf '%s\n' "${required_files[@]}" "${client_files[@]}" "${settings_files[@]}" "${unit_files[@]}"
    printf '%s\n' /opt/etcd-backup/{backup.sh,facts.bash} /etc/etcd-backup.{conf,env}
    for file in "${required_files[@]}"; do
        if [[ -d $file ]]; then
            find -H "$file" ! -type d
        elif [[ ${file%/*} == *etcd* && ${file%/*} != "$data_dir" ]]; then # a directory such as /etc/ssl/private has the keys of others
            list_small_files "${file%/*}" -maxdepth 1
        fi
    done
    list_named_files "${settings_files[@]}" "${unit_files[@]}"

    [[ $is_control_plane ]] || return 0
    list_small_files /etc/kubernetes ! -path '/etc/kubernetes/tmp/*'
    printf '%s\n' "${control_plane_files[@]}"
    list_named_files "${control_plane_files[@]}" ${manifest:+"${manifest%/*}"/*} # such as an audit policy
    printf '%s\n' /var/lib/kubelet/{config.yaml,instance-config.yaml,kubeadm-flags.env,pki/*} /etc/{default,sysconfig}/kubelet \
        /etc/systemd/system/kubelet.service{,.d/*.conf}
}

# list_named_files FILE... prints the files that the settings in these files name, except for programs, logs and data.
list_named_files() {
    local path
    { grep -Ehsv '^\s*[#;]' "$@" /dev/null | sed "s/%H/$HOSTNAME/g" | grep -Eo '(/[[:alnum:]_.@+-]+)+' || true; } | sort -u | while read -r path; do
        case $path in
            /dev/* | /proc/* | /sys/* | /run/* | /var/run/* | /var/log/* | /etc/localtime | *.log | *.db | "$data_dir"/member/*) ;;
            *) [[ ! -f $path || $(head -c 4 "$path" | tr -cd ELF) == ELF ]] || find -L "$path" -size -1024k ;;
        esac
    done
}

# list_small_files PATH TEST... prints text files, and so leaves out programs and copies of the database.
list_small_files() { find -L "$@" -type f -size -1024k ! -name '*.log' -exec grep -Il '' {} + 2>/dev/null || true; }
