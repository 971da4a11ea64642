# The beginning and the end of a run: its options, its questions and its messages.

# A script sets these.
options=()       # those that it accepts besides --check
restarts_etcd='' # it stops and starts etcd
restores_data='' # it starts a new cluster from one database

arguments=() without=() staging_dir='' undoes='' compares='' checks_only='' omits_backup_job=''
rolls_back='' lists='' key_prefix='' repeated_revision=''
unfinished='' # the state in which an error would leave the cluster
finished=''   # what every exit says, once the recovery is verified and its records are closed
declare -A was_said=() was_confirmed=()

# run_script ARGUMENT... calls the script's function main, unless an option asks for something else.
run_script() {
    local text
    [[ ${*^^} != *AGE-SECRET-KEY-?(PQ-)1* ]] || die "an argument is a private key, and not a path: pass the key's file as --age-identity"
    read_options "$@"
    refuse_conflicting_options
    for text in "${warnings[@]}"; do echo "WARNING: $text"; done
    command_line=${0##*/}
    for text; do
        [[ $text != *[![:alnum:]_./:,=@+-]* ]] || printf -v text %q "$text"
        command_line+=" $text"
    done

    exec 3<&0 </dev/null # keeps ssh from reading the answers
    scratch=$(mktemp -d "${TMPDIR:-/tmp}/etcd-recovery.XXXXXXXXXX")
    sockets=$(mktemp -d /tmp/etcd-ssh.XXXXXX) # the path of a socket must be short
    trap at_exit EXIT
    stamp=$(date -u +%Y%m%dT%H%M%SZ)
    run_id=$stamp-${scratch##*.}
    echo $$ >"$scratch/pid"
    host_library >"$scratch/host-library"
    prepare_jobs

    if [[ $checks_only ]]; then
        check "${arguments[@]}"
    elif [[ $undoes ]]; then
        undo "${arguments[@]}"
    elif [[ $compares ]]; then
        compare "${arguments[@]}"
    elif [[ $lists ]]; then
        list_backups "${arguments[@]}"
    else
        main "${arguments[@]}"
    fi
}

read_options() {
    while (($#)); do
        [[ $1 != --*=* ]] || set -- "${1%%=*}" "${1#*=}" "${@:2}"
        [[ $1 != -* ]] || is_among "$1" --check --help -h "${options[@]}" || usage_error "unknown option $1"
        case $1 in
            --check) checks_only=yes ;;
            --undo) undoes=yes ;;
            --compare) compares=yes ;;
            --roll-back) rolls_back=yes ;;
            --list) lists=yes ;;
            --no-backup-job) omits_backup_job=yes ;;
            --prefix)
                [[ ${2:-} && $2 != --* ]] || usage_error "--prefix requires the beginning of the keys, such as /registry/secrets/"
                key_prefix=$2
                shift
                ;;
            --again)
                [[ ${2:-} =~ ^[0-9]+$ ]] || usage_error "--again requires the number that the script prints when it refuses a repetition"
                repeated_revision=$2
                shift
                ;;
            --without)
                [[ ${2:-} == [!-]* ]] || usage_error "--without requires hosts, separated by commas"
                IFS=', ' read -ra without <<<"${without[*]} $2"
                shift
                ;;
            --staging-dir)
                [[ ${2:-} == /* ]] || usage_error "--staging-dir requires an absolute path"
                staging_dir=$2
                shift
                ;;
            --archive)
                [[ ${2:-} == [!-]*[!/] ]] || usage_error "--archive requires a file, s3://BUCKET/KEY or HOST:/PATH"
                chosen_archive=$2
                shift
                ;;
            --age-identity)
                [[ ${2:-} == [!-]* ]] || usage_error "--age-identity requires a file"
                choose_key "$2"
                shift
                ;;
            -h | --help)
                usage
                exit
                ;;
            *) arguments+=("$1") ;;
        esac
        shift
    done
}

refuse_conflicting_options() {
    [[ -z $key_prefix || $lists ]] || usage_error "--prefix applies only to --list. A restore or a rollback always replaces ALL keys."
    [[ -z $lists || -z $rolls_back$undoes$checks_only ]] || usage_error "--list cannot be used with --roll-back, --undo or --check"
    [[ -z $rolls_back || -z $undoes ]] || usage_error "--roll-back cannot be used with --undo, which also replaces a cluster that serves"
    [[ -z $repeated_revision || $rolls_back$undoes ]] || usage_error "--again applies only to --roll-back and --undo"
}

usage() {
    sed -n '2,/^set /s/^# \{0,1\}//p' "$0"
    echo "  --check             change nothing: check the hosts, show their state, and exit with 1 if there is a problem"
    echo
    echo "Run it with bash 4.4 or later, on a machine that reaches the hosts by ssh. After an interruption, run the same command again,"
    echo "unless the script has said that the recovery is finished."
}

usage_error() {
    usage >&2
    die "$1"
}

at_exit() {
    local status=$?
    set +e
    trap '' PIPE INT HUP # a second Ctrl-C must not hide the state
    trap : TERM          # not ignored, because the jobs would inherit that
    [[ -z $finished ]] || echo "$finished" >&2
    stop_jobs
    release_hosts
    [[ -z $unfinished ]] || echo "$unfinished Fix the error, and run this command again." >&2
    [[ -z $unfinished || -z $lacks_login ]] || echo "Set ETCDCTL_USER to a login from the time of the restored data." >&2
    name_stopped_services >&2
    with_patroni name_stopped_nodes
    disconnect
    rm -rf "$scratch" "$sockets"
    if [[ $is_still_owner ]] && mkdir -m 700 "$scratch"; then
        echo $$ >"$scratch/pid" # for has_ended
    fi
    return "$status"
}

# A script reviews the hosts several times, so these three functions print or ask a text only once.

say() {
    [[ ${was_said[$*]:-} ]] || echo "$*"
    was_said[$*]=yes
}

warn() { say "WARNING: $*" >&2; }

# confirm QUESTION [WORD]. A question that an operator would not expect has its own word, so that a habitual yes fails.
confirm() {
    local word=${2:-yes} answer=''
    [[ -z ${was_confirmed[$1]:-} ]] || return 0
    echo "$1 Type $word to continue." >&2
    read -r answer <&3 || true
    [[ $answer == "$word" ]] || die "not confirmed"
    was_confirmed[$1]=yes
}

with_commas() {
    local IFS=,
    echo "$*"
}
