# Installs the settings and the certificates that backup.sh has saved.
#
# The file .installed in the data directory lists the files that an unfinished run has added to the machine.

# install_host_files SCHEDULED_HOSTS [HOST ARCHIVE]... follows check_host_files and block_start.
# It stops the supervisor, which must not read half of the files.
install_host_files() {
    local scheduled=$1 path starter=$unit filter=()
    shift
    until [[ $1 == "$host" ]]; do shift 2; done
    unpacked=$(host_files_path)/root
    trap 'rm -rf "${unpacked%/root}"' EXIT
    [[ ${record[archive]} ]] || ! may_run_member || die "etcd has started meanwhile"

    [[ $supervisor != kubelet ]] || starter=kubelet
    if [[ $starter ]] && systemctl cat "$starter" &>/dev/null; then systemctl stop "$starter"; fi
    if [[ ${record[archive]} ]] && is_database_open; then "stop_$supervisor" >/dev/null; fi
    withdraw_earlier_files
    # A run by hand would also write to the destination of the original, and an old job would remove its archives.
    is_among "$host" "$scheduled" || filter=(! -path '*/etcd-backup/backup.sh' ! -name etcd-backup.service ! -name etcd-backup.timer)
    while IFS='' read -rd '' path; do install_path "$path"; done < <(find "$unpacked" -mindepth 1 "${filter[@]}" -printf '/%P\0')

    systemctl daemon-reload
    [[ -z $starter ]] || enable_unit "$starter"
    if runs_api_server && [[ $api_supervisor == kubelet ]]; then
        enable_unit kubelet || echo "WARNING: the kubelet cannot be enabled, so the API server will not start"
    fi
    if is_among "$host" "$scheduled"; then
        systemctl enable --quiet --now etcd-backup.timer || echo "WARNING: the backup job is not scheduled: run install-backup.sh"
    else
        systemctl disable --quiet --now etcd-backup.timer 2>/dev/null || true # the machine may have come with one
        echo "The backup job was NOT installed. If this host needs backups, run install-backup.sh when etcd serves."
    fi
    install_tools
    enter_phase stopping "archive=$2"
}

enable_unit() { systemctl is-enabled --quiet "$1" || systemctl enable --quiet "$1"; }

# withdraw_earlier_files moves aside what only the archive of an earlier run has, such as a drop-in.
withdraw_earlier_files() {
    local path
    [[ -e $data_dir/.installed ]] || return 0
    while IFS='' read -rd '' path; do
        [[ (-f $path || -L $path) && ! -e $unpacked$path && ! -L $unpacked$path ]] || continue
        mv -T "$path" "$(hidden_path "$path").before-$stamp"
        echo "$path is not in this archive, and was moved to $(hidden_path "$path").before-$stamp"
    done <"$data_dir/.installed"
}

# The kubelet and systemd ignore hidden files.
hidden_path() { echo "${1%/*}/.${1##*/}"; }

install_path() {
    local saved=$unpacked$1 hidden
    hidden=$(hidden_path "$1")
    if [[ -e $1 || -L $1 ]]; then
        ! is_installed "$1" || return 0
        if describes_machine "$1"; then
            echo "$1 is kept, because it describes the accounts or the hardware of this machine"
            return 0
        fi
        cp -aT "$1" "$hidden.before-$stamp"
        echo "$1 is replaced, and was moved to $hidden.before-$stamp"
    elif [[ ! -d $saved || -L $saved ]]; then
        printf '%s\0' "$1" >>"$data_dir/.installed"
    fi

    if [[ -d $saved && ! -L $saved ]]; then
        rm -f "$1"
        mkdir -p "$hidden.new"
        tar --acls -cf - --no-recursion -C "$saved" . | tar --acls -xpf - -C "$hidden.new" # its owner, its mode and its ACL
    else
        cp --no-dereference --remove-destination --preserve=mode,ownership,timestamps -T "$saved" "$hidden.new"
        [[ -L $saved ]] || flush "$hidden.new"
    fi
    mv -T "$hidden.new" "$1"
    ! command -v restorecon >/dev/null || restorecon "$1" || true # SELinux labels a file by its first name
}

# is_installed PATH accepts any directory for a directory, because it has other files too. A link may lead to it, as /lib does.
is_installed() {
    local saved=$unpacked$1 target
    if [[ -L $saved ]]; then
        target=$(readlink "$saved")
        [[ $target == /* ]] || target=${1%/*}/$target
        [[ -L $1 ]] && [[ $(readlink "$1") == "$(readlink "$saved")" || (-d $1 && $1 -ef $target) ]]
    elif [[ -d $saved ]]; then
        [[ -d $1 ]]
    else
        [[ -f $1 && $(stat -Lc '%a %u %g' "$1") == "$(stat -c '%a %u %g' "$saved")" && $(sha256sum <"$1") == "$(sha256sum <"$saved")" ]]
    fi
}
