# Installs the settings and the certificates that backup.sh has saved.
# shellcheck disable=SC2034,SC2154 # the files of the library share their variables

# report_if_empty checks the mounts, because a claim would create the data directory below them.
report_if_empty() {
    local path
    read_record
    read_settings || true # a missing file is what this looks for
    is_empty || return 0
    for path in $mount_points; do
        mountpoint -q "$path" || die "$path is not mounted: mount it, or remove it from the fact mount_points"
    done
    echo "is_empty yes"
}

# is_empty follows read_record and read_settings.
is_empty() { lacks_files && ! may_run_member; }

lacks_files() {
    local files file
    [[ ${record[phase]} != installing ]] || return 0
    IFS=: read -ra files <<<"$tls_files"
    [[ $names_peer_url ]] || files+=("${config_files[@]}") # a last resort, because the list has the files of all hosts
    for file in "${files[@]}" ${manifest:+"$manifest"}; do
        [[ -e $file ]] || return 0
    done
    lacks_settings
}

# A package may start etcd when it is installed, as Debian's does. That etcd is the only member of its own cluster, at the default
# peer URL (DefaultInitialAdvertisePeerURLs in server/embed/config.go).
has_default_database() { read_database "$db" && [[ $db_revision == 1 && $member_urls == http://localhost:2380 ]]; }

# Without certificates, etcd cannot be asked.
may_run_member() {
    if is_database_open; then ! has_default_database; else [[ $(try_ports "$peer_url") != answering ]]; fi
}

# install_host_files DIRECTORY SCHEDULED_HOSTS follows block_start. It stops the supervisor, which must not read half of the files.
install_host_files() {
    local path starter=$unit filter=()
    unpacked=$1/root
    trap 'rm -rf "${unpacked%/root}"' EXIT
    ! may_run_member || die "etcd has started meanwhile"
    mkdir "$unpacked"
    tar -xzpf "$1/files.tar.gz" -C "$unpacked"

    [[ $supervisor != kubelet ]] || starter=kubelet
    if [[ $starter ]] && systemctl cat "$starter" &>/dev/null; then systemctl stop "$starter"; fi
    # A run by hand would also write to the destination of the original, and an old job would remove its archives.
    is_among "$host" "$2" || filter=(! -path '*/etcd-backup/backup.sh' ! -name etcd-backup.service ! -name etcd-backup.timer)
    while IFS='' read -rd '' path; do install_path "$path"; done < <(find "$unpacked" -mindepth 1 "${filter[@]}" -printf '/%P\0')

    systemctl daemon-reload
    [[ -z $starter ]] || enable_unit "$starter"
    if runs_api_server && [[ $api_supervisor == kubelet ]]; then
        enable_unit kubelet || echo "WARNING: the kubelet cannot be enabled, so the API server will not start"
    fi
    if is_among "$host" "$2"; then
        systemctl enable --quiet --now etcd-backup.timer || echo "WARNING: the backup job is not scheduled: install it again"
        echo "When etcd serves, check that backups work: systemctl start etcd-backup"
    else
        systemctl disable --quiet --now etcd-backup.timer 2>/dev/null || true # the machine may have come with one
        echo "The backup job was NOT installed. If this host needs backups, run install-backup.sh when etcd serves."
    fi
    install_tools
    enter_phase stopping
}

enable_unit() { systemctl is-enabled --quiet "$1" || systemctl enable --quiet "$1"; }

# install_path PATH replaces nothing but etcd's settings on a host without data, which may be the defaults of a package.
install_path() {
    local saved=$unpacked$1 hidden=${1%/*}/.${1##*/} # the kubelet and systemd ignore hidden files
    if [[ -e $1 || -L $1 ]]; then
        [[ -f $saved && ! -L $saved && $(sha256sum <"$saved") != "$(sha256sum <"$1")" ]] || return 0
        if ! is_among "$1" "${config_files[@]}" || { [[ -e $db ]] && ! has_default_database; }; then
            echo "WARNING: $1 differs from the backup, and is kept"
            return 0
        fi
        cp -a "$1" "$hidden.before-$stamp"
        echo "$1 is replaced, and was copied to $hidden.before-$stamp"
    fi

    if [[ -d $saved && ! -L $saved ]]; then
        mkdir -p "$hidden.new"
        chown --reference "$saved" "$hidden.new"
        chmod --reference "$saved" "$hidden.new"
    else
        cp --no-dereference --remove-destination --preserve=mode,ownership,timestamps -T "$saved" "$hidden.new"
        [[ -L $saved ]] || sync "$hidden.new"
    fi
    mv -T "$hidden.new" "$1"
    ! command -v restorecon >/dev/null || restorecon "$1" || true # SELinux labels a file by its first name
}
