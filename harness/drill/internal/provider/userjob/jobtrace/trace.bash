# A job's script reads this file after its first line, in the run that explains a failure. Before each command, it logs the
# command and the statuses of the last pipeline, among the script's errors: see run.go.
[ -n "${BASH_VERSION-}" ] || exec /bin/bash "-B$-" "$0" "$@"
exec 2>>/dev/shm/firedrill-job/log

# __firedrill_count prints the number of files that are large enough to be backups: see ../pruning.go.
__firedrill_count() {
    IFS=: builtin read -ra __firedrill_dirs <<<"$FIREDRILL_BACKUP_DIRS"
    /usr/bin/find -H "${__firedrill_dirs[@]}" -type f -size "+${FIREDRILL_BACKUP_BYTES}c" 2>/dev/null | /usr/bin/wc -l || true
}

# __firedrill_probe "$1" sets __missing if the command looks for a program that is not on the PATH.
__firedrill_probe() {
    local __word=${BASH_COMMAND%%[<>&]*}
    __word=${__word% [12]}
    __word=${__word% }
    __word=${__word##* }
    __word=${__word//[\"\'\{\}]/}
    case $__word in
        \$1) __word=$1 ;;
        \$*[![:word:]]*) return 0 ;;
        \$[[:alpha:]_]*) __word=${__word:1} __word=${!__word} ;;
    esac
    [[ $__word == *[![:word:]./+-]* ]] || builtin command -v -- "$__word" >/dev/null || __missing=$__word
}

# __firedrill_log "$1" STATUS PIPESTATUS... "$_". bash sets $_ to the last argument.
__firedrill_log() {
    local - IFS=' ' __stack='' __frame __file __missing='' __text=${BASH_COMMAND:0:4000}
    builtin set +eux
    [[ ${FUNCNAME[1]} != command_not_found_handle ]] || return 0
    for ((__frame = 0; __frame < ${#BASH_LINENO[@]}; __frame++)); do
        ((BASH_LINENO[__frame] > 0)) || break
        __file=${BASH_SOURCE[__frame + 1]}
        case $__file in
            '' | environment | "${BASH_EXECUTION_STRING:+$0}") __file=$FIREDRILL_SCRIPT ;; # a script that follows -c
        esac
        __stack+=${__stack:+$'\035'}$__file:${BASH_LINENO[__frame]}
    done
    case $BASH_COMMAND in
        'command -'[vV]* | 'type '* | 'hash '* | 'which '*) __firedrill_probe "$1" ;;
    esac
    builtin printf '\036%s\037%s\037%s\037%s\037%s\037%s\037%s\n' "$2" "${*:3:$#-3}" $((SHLVL * 100 + BASH_SUBSHELL)) "$__stack" \
        "${FIREDRILL_BACKUP_DIRS:+$(__firedrill_count)}" "$__missing" "${__text//$'\n'/$'\035'}" >>/dev/shm/firedrill-job/log
}

# The script may discard bash's own message.
command_not_found_handle() {
    builtin printf 'bash: %s: command not found\n' "$1" >>/dev/shm/firedrill-job/log
    return 127
}

set -T
trap : EXIT # its command logs the status of the last line
trap '{ __firedrill_log "${1-}" "$?" "${PIPESTATUS[@]}" "$_"; } 2>/dev/null' DEBUG
