# Checks the certificates and keys that the facts name, and those with which etcd would start now.

check_certificates() {
    local files file needed=()
    local -A x509=() # what openssl has printed, by file
    IFS=: read -ra files <<<"$tls_files"
    for file in "${files[@]}"; do
        if [[ -s $file ]]; then
            check_date "$file"
        else
            problem "$file is missing: put the host's certificates and keys back"
        fi
    done
    if ((${#files[@]})) && ! has_openssl; then
        note "openssl is missing, so the certificates' dates and keys are not checked"
    fi
    [[ ${config,,} == *@(ca|cert|key)?file* ]] || return 0
    check_tls_settings client
    check_tls_settings peer
    etcd_may -r "${needed[@]}" || defect "the user $user cannot read $denied, so etcd cannot start: correct the owner"
}

has_openssl() { command -v openssl >/dev/null; }

check_date() {
    local thirty_days=2592000
    [[ -z ${x509[$1]} && $(<"$1") == *'BEGIN CERTIFICATE'* ]] || return 0
    x509[$1]=$(openssl x509 -in "$1" -noout -pubkey -checkend $thirty_days 2>&1)
    [[ ${x509[$1]} == *"will expire"* ]] || return 0
    if has_expired "$1"; then
        problem "$1 has expired: renew it"
    else
        warning "a certificate in $1 expires within 30 days, on $(openssl x509 -in "$1" -noout -enddate | cut -d = -f 2): renew it"
    fi
}

# openssl reads only the first certificate, and a bundle of CAs may have a newer one too.
has_expired() { [[ $(grep -c 'BEGIN CERTIFICATE' "$1") == 1 && $(openssl x509 -in "$1" -noout -checkend 0 2>&1) == *"will expire"* ]]; }

# check_tls_settings client|peer
check_tls_settings() {
    local file certificate
    check_tls_setting "$1" trusted-ca-file
    check_tls_setting "$1" cert-file
    certificate=$file
    check_tls_setting "$1" key-file
    [[ $certificate && $file ]] && has_openssl || return 0
    if [[ ${x509[$certificate]} != *"$(openssl pkey -in "$file" -passin pass: -pubout 2>/dev/null || echo no key)"* ]]; then
        defect "$file is not the key of $certificate, so etcd cannot start"
    fi
}

# check_tls_setting client|peer SETTING sets file to the setting's path on the host, if that is known and exists.
check_tls_setting() {
    local value paths path
    file=
    value=$(tls_setting "$1" "$2")
    [[ $value == /* ]] || return 0
    find_paths_on_host "$value"
    for path in "${paths[@]}"; do
        is_literal_path "$path" || return 0
        [[ ! -s $path ]] || file=$path
    done

    if [[ $file ]]; then
        check_date "$file"
        is_among "$file" "${needed[@]}" || needed+=("$file")
    elif ((${#paths[@]})); then
        defect "etcd's $1 $2 is $value, which is missing, so etcd cannot start"
    fi
}

tls_setting() {
    if has_config_file; then
        config="--config-file $(sed -En "/^$1-transport-security:/,/^\w/p" <<<"$config")" setting "$2"
    elif [[ $1 == peer ]]; then
        setting "peer-$2"
    else
        setting "$2"
    fi
}

# etcd_may -r|-w PATH... tries an access as etcd's user, and sets denied. It succeeds if that cannot be tried, as for a container.
etcd_may() {
    local group groups
    [[ $# != 1 && $supervisor == systemd && $user && $user != root && $user != 0 ]] || return 0
    if [[ -z $etcd_identity ]]; then
        groups=$(id -G "$user" 2>/dev/null)
        for group in $unit_groups; do
            groups+=" $(getent group "$group" | cut -d : -f 3)"
        done
        etcd_identity="--reuid=$(id -u "$user" 2>/dev/null) --regid=${groups%% *} --groups=${groups// /,}"
    fi
    # shellcheck disable=SC2016,SC2086 # sh expands the command, and the identity has three options
    denied=$(setpriv $etcd_identity sh -c 'for path; do test "$0" "$path" || echo "$path"; done' "$@" 2>/dev/null)
    denied=${denied//$'\n'/, }
    [[ -z $denied ]]
}
