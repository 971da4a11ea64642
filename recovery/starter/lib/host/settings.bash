# Reads the settings with which etcd would start now, and compares them with the facts.
#
# A value that cannot be read for certain is empty, and is not compared. etcd ignores flags and variables if it has a configuration
# file, and refuses a setting that is both a flag and a variable (server/etcdmain/config.go, pkg/flags/flag.go).
# shellcheck disable=SC2034,SC2154 # the files of the library share their variables

# read_settings sets settings_files, and config to their text.
read_settings() {
    settings_files=("${config_files[@]}")
    [[ -z $unit ]] || mapfile -t -O ${#settings_files[@]} settings_files < <(files_of_unit)
    config=$(grep -Ehsv '^\s*[#;]' "${settings_files[@]}" /dev/null) || true
}

files_of_unit() {
    local pattern drop_ins=(/etc/systemd/system/"$unit".d/*.conf) # systemd may not have loaded these yet
    systemctl cat "$unit" 2>/dev/null | sed -En 's,^# (/\S+/systemd/\S+\.(service|conf))$,\1,p'
    printf '%s\n' "${drop_ins[@]}"
    while read -r pattern; do
        compgen -G "${pattern% (ignore_errors=*}" | sort
    done < <(
        systemctl show "$unit" 2>/dev/null | sed -En 's/^EnvironmentFiles?=//p' # with specifiers such as %p expanded
        sed -En 's/^\s*EnvironmentFile\s*=\s*-?//p' "${drop_ins[@]}" 2>/dev/null
    )
}

# value_after PATTERN prints the word that follows a pattern in the configuration.
value_after() {
    local values
    [[ $config =~ $1 ]] || return
    values=$(sed -En "s/^(.*[^[:alnum:]_{-])?$1[\"']?([^\"'[:space:]\\]*).*/=\2/p" <<<"$config")
    if [[ $last_setting_wins ]]; then
        values=${values##*$'\n'}
    elif [[ $values == *$'\n'* ]]; then
        values=$(sort -u <<<"$values")
    fi
    [[ $values ]] && echo "${values#=}"
}

has_config_file() { [[ $config =~ -config-file|ETCD_CONFIG_FILE ]]; }

setting() {
    local variable=ETCD_${1//-/_} value
    if has_config_file; then
        value=$(value_after "$1[\"']?: *")
    else
        value=$(value_after "${variable^^}[\"']?[=:] *" || value_after "--?$1[= ] *")
    fi
    for _ in {1..10}; do
        [[ $value =~ \$\{?([[:alnum:]_]+)\}? ]] || break
        value=${value/"${BASH_REMATCH[0]}"/$(value_after "${BASH_REMATCH[1]}=" || echo '?')}
    done
    value=${value//%H/$HOSTNAME}
    [[ $value == *[![:alnum:]_./:,=@+-]* ]] || echo "${value%,}"
}

# paths_on_host PATH prints where the host may have a path of etcd.
paths_on_host() {
    local inside outside
    case $supervisor in
        systemd) echo "$1" ;;
        kubelet)
            for inside in $(value_after 'mountPath: *' | tr -d '=,}'); do
                [[ $1/ == "${inside%/}"/* ]] || continue
                for outside in $(value_after 'path: *' | tr -d '=,}'); do echo "$outside${1#"${inside%/}"}"; done
            done
            ;;
        docker)
            grep -oE "[^[:space:]\"'=[]+:/[^/][^[:space:]\"':,]*" <<<"$config" | while IFS=: read -r outside inside; do
                [[ $1/ != "${inside%/}"/* ]] || echo "$outside${1#"${inside%/}"}"
            done
            ;;
    esac
}

is_literal_path() { [[ $1 == /* && $1 != *[\$%]* ]]; }

check_settings() {
    local forced
    check_directory data-dir "$data_dir"
    check_directory wal-dir "$log_dir"
    if [[ $names_peer_url && ${config,,} != *initial?advertise?peer?urls* ]]; then
        problem "etcd's settings are missing from ${config_files[*]}: put them back, or correct config_files"
    fi
    configured_url=$(setting initial-advertise-peer-urls)
    [[ $configured_url == http* ]] || configured_url=
    echo "peer_url $configured_url"
    echo "next_quota_bytes $(setting quota-backend-bytes | grep -x '[1-9][0-9]*')"

    forced=$(grep -Eils '^[^#$]*(-force-new-cluster($|[^=])|force.new.cluster\W+(t|1))' "${settings_files[@]}" /dev/null | sort -u)
    [[ -z $forced ]] || start_problem "force-new-cluster in ${forced//$'\n'/ } would split the cluster: remove it"
    if grep -Eiq '^[^#]*(-enable-v2($|[^=])|enable.v2\W+(t|1|y|on))' <<<"$config"; then
        echo "serves_v2 yes"
    fi
}

# check_directory SETTING PATH
check_directory() {
    local value paths path
    value=$(setting "$1")
    [[ $value == /* && $2 != *[![:alnum:]_./@+-]* ]] || return 0
    mapfile -t paths < <(paths_on_host "$value")
    for path in "${paths[@]}"; do
        is_literal_path "$path" && [[ $(realpath -m "$path") != "$(realpath -m "$2")" ]] || return 0
    done
    [[ $supervisor == systemd ]] || value+=' in its container'
    ((${#paths[@]} == 0)) || problem "etcd's $1 is $value, which is not $2: correct the fact ${1/-/_}"
}
