# Every bash of a runbook reads this file, also behind ssh and sudo. It tells the drill about a command that bash does not
# find, and then fails as bash would.
builtin export BASH_ENV="${BASH_ENV:-${BASH_SOURCE[0]}}"

command_not_found_handle() {
    { builtin set +eux; } 2>/dev/null # bash runs this function in a subshell
    /.firedrill/firedrill record lack program "$@" </dev/null >/dev/null 2>&1
    builtin printf '%s: line %s: %s: command not found\n' "${BASH_SOURCE[1]:-$0}" "${BASH_LINENO[0]}" "$1" >&2
    return 127
}
