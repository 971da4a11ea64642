# Installs the settings and the certificates that backup.sh has saved.
# shellcheck disable=SC2034,SC2154 # the files of the library share their variables

unfinished_setup=/var/lib/etcd-setup.unfinished

report_if_empty() { if lacks_files && ! may_run_etcd; then echo "is_empty yes"; fi; }

lacks_files() {
    local files file
    [[ ! -e $unfinished_setup ]] || return 0
    IFS=: read -ra files <<<"$tls_files"
    [[ $names_peer_url ]] || files+=("${config_files[@]}") # a last resort, because the list has the files of all hosts
    for file in "${files[@]}" ${manifest:+"$manifest"}; do
        [[ -e $file ]] || return 0
    done
    read_settings
    lacks_settings
}

# Without certificates, etcd cannot be asked.
may_run_etcd() { is_database_open || [[ $(try_ports "$peer_url") != answering ]]; }

# install_host_files DIRECTORY stops the supervisor first, which would otherwise start an empty cluster.
install_host_files() {
    local path starter=$unit
    unpacked=$1/root
    trap 'rm -rf "${unpacked%/root}"' EXIT
    ! may_run_etcd || die "etcd has started meanwhile"
    mkdir "$unpacked"
    tar -xzpf "$1/files.tar.gz" -C "$unpacked"

    [[ $supervisor != kubelet ]] || starter=kubelet
    if [[ $starter ]] && systemctl cat "$starter" &>/dev/null; then systemctl stop "$starter"; fi
    touch "$unfinished_setup"
    while IFS='' read -rd '' path; do install_path "$path"; done < <(find "$unpacked" -mindepth 1 -printf '/%P\0')

    systemctl daemon-reload
    [[ -z $starter ]] || systemctl is-enabled --quiet "$starter" || systemctl enable --quiet "$starter"
    systemctl enable --quiet --now etcd-backup.timer || echo "WARNING: the backup job is not scheduled: install it again"
    echo "When etcd serves, check that backups work: systemctl start etcd-backup"
    rm "$unfinished_setup"
}

# install_path PATH replaces nothing but etcd's settings on a host without data, which may be the defaults of a package.
install_path() {
    local saved=$unpacked$1 hidden=${1%/*}/.${1##*/} # the kubelet and systemd ignore hidden files
    if [[ -e $1 || -L $1 ]]; then
        [[ -f $saved && ! -L $saved && $(sha256sum <"$saved") != "$(sha256sum <"$1")" ]] || return 0
        if [[ -e $db ]] || ! is_among "$1" "${config_files[@]}"; then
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
