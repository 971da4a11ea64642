# Checks the files of an archive against the machine and the other hosts, before any of them is installed.

# A doubt needs the operator's answer. It may be wrong, or the operator may have to repair the installed files.
doubt() { echo "doubt $*"; }

# check_host_files unpacks the files that were uploaded.
check_host_files() {
    local files file path
    unpacked=$(host_files_path)/root
    mkdir "$unpacked"
    tar --acls -xzpf "$unpacked/../files.tar.gz" -C "$unpacked"
    set +e +o pipefail

    while IFS='' read -rd '' path; do
        [[ ! -d $path || -L $path ]] || problem "$path is a directory, but a file or a link in the archive: move it away"
    done < <(find "$unpacked" ! -type d -printf '/%P\0')

    IFS=: read -ra files <<<"$tls_files"
    for file in "${files[@]}" ${manifest:+"$manifest"}; do
        path=$(future_path "$file")
        if [[ ! -s $path ]]; then
            problem "$file is neither in the archive nor on the machine"
        elif has_expired "$path"; then
            doubt "$file has expired. Name a newer archive, or renew it after the installation and run this command again."
        fi
    done
    check_future_settings
    report_peer_certificate
}

# future_path PATH prints where the content is now that the path will have after the installation. A link in the archive may be absolute.
future_path() {
    local path
    list_with_parents "$1" "$unpacked" >/dev/null
    if [[ -e $unpacked$path ]]; then echo "$unpacked$path"; else echo "$path"; fi
}

# read_future_settings sets config. It ignores the unit that systemd has now, because the archive may override a package's.
# The order of the files is not known, so a setting with two values is not compared.
read_future_settings() {
    local file files=()
    for file in "${config_files[@]}" "$unpacked/etc/systemd/system/$unit.d"/*.conf; do
        files+=("$(future_path "${file#"$unpacked"}")")
    done
    config=$(grep -Ehsv '^\s*[#;]' "${files[@]}" /dev/null)
    last_setting_wins=''
}

check_future_settings() {
    local value url
    read_future_settings
    if lacks_settings && ! grep -rqi initial.advertise.peer.urls --exclude-dir etcd-backup "$unpacked"; then
        problem "etcd's settings are neither in the archive nor on the machine"
    fi
    check_directory data-dir "$data_dir"

    value=$(setting initial-advertise-peer-urls)
    [[ $value != http* || $value == "$peer_url" ]] ||
        problem "the archive has the peer URL $value, not $peer_url, so it is from a different host or address"
    value=$(setting name)
    [[ -z $value || $value == "$name" ]] ||
        problem "etcd would have the name $value, not $name: check the machine's host name, and that the archive is its own"

    [[ $supervisor != docker ]] || return 0 # a container may have addresses of its own
    value=$(setting listen-peer-urls),$(setting listen-client-urls)
    for url in ${value//,/ }; do
        value=$(host_in_url "$url")
        [[ $url != http* || $value == 0.0.0.0 || $value == :: ]] || is_local_address "$value" ||
            problem "etcd would listen at $url, but the machine lacks that address: give it the old one"
    done
}

# report_peer_certificate prints the certificate with its chain, and without a key that may be in the same file.
report_peer_certificate() {
    local path
    [[ $peer_cert_file ]] || return 0
    path=$(future_path "$peer_cert_file")
    [[ ! -s $path ]] || echo "peer_certificate $(sed -n '/-BEGIN CERTIFICATE-/,/-END CERTIFICATE-/p' "$path" | base64 -w 0)"
}

# verify_peer_certificates EMPTY_HOSTS [HOST CERTIFICATE]... checks that this host will trust the empty ones, and they all others.
verify_peer_certificates() {
    local empty=$1 paths path ca=''
    set +e +o pipefail
    has_openssl || return 0
    ! is_among "$host" "$empty" || unpacked=$(host_files_path)/root
    if [[ $unpacked ]]; then read_future_settings; else read_settings; fi
    find_paths_on_host "$(tls_setting peer trusted-ca-file)"
    for path in "${paths[@]}"; do
        [[ $path != /* || ! -f $(future_path "$path") ]] || ca=$(future_path "$path")
    done
    [[ $ca ]] || return 0

    while shift && (($#)); do
        if [[ $1 != "$host" ]] && overlap "$host $1" "$empty" && ! is_issued_by "$ca" "$2"; then
            doubt "its CA has not issued the peer certificate of $1. An archive may be from before a change of the CA, or from a different cluster."
        fi
        shift
    done
}

# is_issued_by CA_FILE CERTIFICATE ignores the dates. It also succeeds if openssl is too old for these options.
is_issued_by() {
    local output
    output=$(openssl verify -no_check_time -partial_chain -CAfile "$1" -untrusted <(base64 -d <<<"$2") <(base64 -d <<<"$2") 2>&1)
    [[ $output != *'depth lookup'* ]]
}
