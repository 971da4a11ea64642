# A job's script reads this file after its first line, in the run that explains a failure. Before each command, it logs the
# statuses of the last pipeline, among the script's errors: see trace.go.
[ -n "${BASH_VERSION-}" ] || exec /bin/bash "-B$-" "$0" "$@"
exec 2>>/dev/shm/firedrill-job/log

# __firedrill_count prints the number of files that are large enough to be backups: see pruning.go.
__firedrill_count() {
    IFS=: builtin read -ra __firedrill_dirs <<<"$FIREDRILL_BACKUP_DIRS"
    /usr/bin/find -H "${__firedrill_dirs[@]}" -type f -size "+${FIREDRILL_BACKUP_BYTES}c" 2>/dev/null | /usr/bin/wc -l || true
}

__firedrill_log() {
    builtin printf '\036%s\037%s\037%s\037%s\n' "$@" "${FIREDRILL_BACKUP_DIRS:+$(__firedrill_count)}" >>/dev/shm/firedrill-job/log
}

# The script may discard bash's own message.
command_not_found_handle() {
    builtin printf 'bash: %s: command not found\n' "$1" >>/dev/shm/firedrill-job/log
    return 127
}

set -T
trap : EXIT # its command logs the status of the last line
trap '__firedrill_log "${PIPESTATUS[*]}" "${BASH_SOURCE[0]-${FIREDRILL_SCRIPT-}}" "$LINENO"' DEBUG
