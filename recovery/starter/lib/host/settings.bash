# Reads the settings with which etcd would start now, and compares them with the facts.
#
# A value that cannot be read for certain is empty, and is not compared. etcd ignores flags and variables if it has a configuration
# file, and refuses a setting that is both a flag and a variable (server/etcdmain/config.go, pkg/flags/flag.go).

# read_settings sets settings_files, config to their text, and unit_groups.
read_settings() {
    settings_files=("${config_files[@]}") unit_groups=''
    [[ -z $unit ]] || read_unit
    config=$(grep -Ehsv '^\s*[#;]' "${settings_files[@]}" /dev/null) || true
}

read_unit() {
    local key value file paths patterns=() drop_ins=(/etc/systemd/system/"$unit".d/*.conf) # systemd may not have loaded these yet
    while IFS='=' read -r key value; do
        case $key in
            FragmentPath | DropInPaths)
                read -ra paths <<<"$value"
                for file in "${paths[@]}"; do [[ ! -f $file ]] || settings_files+=("$file"); done
                ;;
            EnvironmentFile | EnvironmentFiles) patterns+=("${value% (ignore_errors=*}") ;; # with specifiers such as %p expanded
            Group | SupplementaryGroups) unit_groups+=" $value" ;;
        esac
    done <<<"$(systemctl show --property FragmentPath,DropInPaths,EnvironmentFiles,Group,SupplementaryGroups "$unit" 2>/dev/null)"

    if [[ -e ${drop_ins[0]} ]]; then
        settings_files+=("${drop_ins[@]}")
        mapfile -t -O ${#patterns[@]} patterns < <(sed -En 's/^\s*EnvironmentFile\s*=\s*-?//p' "${drop_ins[@]}")
    fi
    local IFS=''
    for value in "${patterns[@]}"; do
        for file in $value; do [[ ! -e $file ]] || settings_files+=("$file"); done
    done
}

# find_values PATTERN sets values to the words that follow a pattern in the configuration. It starts no process, because an
# inspection calls it dozens of times during an outage.
find_values() {
    local rest=" $config" pattern="[^[:alnum:]_{-]$1[\"']?([^\"'[:space:]\\]*)"
    values=()
    while [[ $rest =~ $pattern ]]; do
        values+=("${BASH_REMATCH[1]}")
        rest=${rest#*"${BASH_REMATCH[0]}"}
    done
    ((${#values[@]}))
}

# find_effective PATTERN sets effective to the one of those words that counts, or to "?" if that is not known.
find_effective() {
    local values other
    effective='?'
    find_values "$1" || return
    effective=${values[${#values[@]} - 1]}
    [[ -z $last_setting_wins ]] || return 0
    for other in "${values[@]}"; do [[ $other == "$effective" ]] || effective='?'; done
}

has_config_file() { [[ $config == *-config-file* || $config == *ETCD_CONFIG_FILE* ]]; }

setting() {
    local variable=ETCD_${1//-/_} effective value reference
    if has_config_file; then
        find_effective "$1[\"']?: *" || return 0
    else
        find_effective "${variable^^}[\"']?[=:] *" || find_effective "--?$1[= ] *" || return 0
    fi
    value=$effective
    for _ in {1..10}; do
        [[ $value =~ \$\{?([[:alnum:]_]+)\}? ]] || break
        reference=${BASH_REMATCH[0]}
        find_effective "${BASH_REMATCH[1]}=" || return 0
        value=${value/"$reference"/$effective}
    done
    value=${value//%H/$HOSTNAME}
    [[ $value == *[![:alnum:]_./:,=@+-]* ]] || echo "${value%,}"
}

# find_paths_on_host PATH sets paths to where the host may have a path of etcd.
find_paths_on_host() {
    local inside outside values mounts
    paths=()
    case $supervisor in
        systemd) paths=("$1") ;;
        kubelet)
            find_values 'mountPath: *' || return 0
            mounts=("${values[@]%%[,\}]*}")
            find_values 'path: *' || return 0
            for inside in "${mounts[@]}"; do
                [[ $1/ == "${inside%/}"/* ]] || continue
                for outside in "${values[@]%%[,\}]*}"; do paths+=("$outside${1#"${inside%/}"}"); done
            done
            ;;
        docker)
            while IFS=: read -r outside inside; do
                [[ $1/ != "${inside%/}"/* ]] || paths+=("$outside${1#"${inside%/}"}")
            done < <(grep -oE "[^[:space:]\"'=[]+:/[^/][^[:space:]\"':,]*" <<<"$config")
            ;;
    esac
}

# list_with_parents FILE [ROOT] prints each directory and link on the way to a file, and sets path to where that ends.
list_with_parents() {
    local rest=${1#/}/ target links=0
    path=''
    while [[ $rest ]] && ((links < 40)); do
        path+=/${rest%%/*} rest=${rest#*/}
        case $path in
            */ | */.) path=${path%/*} ;;
            */..) path=${path%/*} path=${path%/*} ;;
            *) echo ".$path" ;;
        esac
        [[ -L $2$path ]] || continue
        target=$(readlink "$2$path") links=$((links + 1))
        rest=$target/$rest path=${path%/*}
        [[ $target != /* ]] || path=''
    done
}

is_literal_path() { [[ $1 == /* && $1 != *[\$%]* ]]; }

lacks_settings() { [[ $names_peer_url && ${config,,} != *initial?advertise?peer?urls* ]]; }

check_settings() {
    local forced quota
    check_directory data-dir "$data_dir"
    check_directory wal-dir "$log_dir"
    if lacks_settings; then
        problem "etcd's settings are missing from ${config_files[*]}: put them back, or correct config_files"
    fi
    configured_url=$(setting initial-advertise-peer-urls)
    [[ $configured_url == http* ]] || configured_url=
    echo "peer_url $configured_url"
    quota=$(setting quota-backend-bytes)
    [[ ! $quota =~ ^[1-9][0-9]*$ ]] || echo "next_quota_bytes $quota"

    [[ ${config,,} != *force?new?cluster* ]] ||
        forced=$(grep -Eils '^[^#$]*(-force-new-cluster($|[^=])|force.new.cluster\W+(t|1))' "${settings_files[@]}" /dev/null | sort -u)
    [[ -z $forced ]] || start_problem "force-new-cluster in ${forced//$'\n'/ } would split the cluster: remove it"
    if [[ ${config,,} == *enable?v2* ]] && grep -Eiq '^[^#]*(-enable-v2($|[^=])|enable.v2\W+(t|1|y|on))' <<<"$config"; then
        echo "serves_v2 yes"
    fi
}

# check_directory SETTING PATH
check_directory() {
    local value paths path
    value=$(setting "$1")
    [[ $value == /* && $2 != *[![:alnum:]_./@+-]* ]] || return 0
    find_paths_on_host "$value"
    for path in "${paths[@]}"; do
        is_literal_path "$path" && [[ $path != "$2" && $(realpath -m "$path") != "$(realpath -m "$2")" ]] || return 0
    done
    [[ $supervisor == systemd ]] || value+=' in its container'
    ((${#paths[@]} == 0)) || problem "etcd's $1 is $value, which is not $2: correct the fact ${1/-/_}"
}
