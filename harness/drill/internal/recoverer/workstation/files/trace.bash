# bash reads this file, its BASH_ENV, before a script. It reports each command of the runbook on descriptor 251, among the
# runbook's output: see trace.go. On a host it then waits for a line on descriptor 250. A background job does not, because it
# could take a line that is meant for its script.
#
# It must change nothing that the script can see. bash keeps $? and PIPESTATUS across a trap, and sets $_ to the last argument.

# __firedrill_send KIND STATUS PLACE FLAGS COMMAND. The line is short enough for a pipe to take it in one piece.
__firedrill_send() {
    local text=${5:0:900}
    builtin printf '\036firedrill\037%s\037%s\037%s\037%s\037%s\037%s\n' "$1" "$2" $((SHLVL * 100 + BASH_SUBSHELL)) "$3" "$4" "${text//$'\n'/$'\035'}" >&251
}

# __firedrill_trace STATUS "$_"
__firedrill_trace() {
    local - IFS=' ' place='' flags='' frame words
    builtin set +eux
    [[ ${FUNCNAME[1]} == __firedrill_* || ${BASH_SOURCE[1]} == /usr/local/lib/firedrill/page ]] && return 0
    for ((frame = 1; frame < ${#BASH_SOURCE[@]} && frame < 4; frame++)); do
        place+=${place:+$'\035'}${BASH_SOURCE[frame]}:${BASH_LINENO[frame - 1]}
    done
    # A trap, and the entry to a function, repeat the last command.
    if [[ $BASH_COMMAND == "$__firedrill_command" && $place != "$__firedrill_place" ]]; then
        __firedrill_send again "$1" '' '' ''
        return 0
    fi
    __firedrill_command=$BASH_COMMAND __firedrill_place=$place
    builtin export FIREDRILL_AT="$place"
    # Functions would inherit a RETURN trap together with ours.
    [[ $BASH_COMMAND == trap*RETURN ]] && __firedrill_untrace=1

    builtin set -f
    # shellcheck disable=SC2206 # it is to be split, and set -f stops globbing
    words=(${BASH_COMMAND:0:200})
    builtin declare -F -- "${words[0]}" >/dev/null && flags+=f
    [[ /dev/stdin -ef /usr/local/lib/firedrill/input ]] && flags+=i
    [[ $BASH_SUBSHELL != 0 && /dev/stdin -ef /dev/null ]] && builtin export FIREDRILL_JOB=1 # bash gives a background job this input
    [[ -n $FIREDRILL_JOB ]] && flags+=b
    __firedrill_piped "${BASH_SOURCE[1]}" "${BASH_LINENO[0]}" "${words[*]:0:2}" && flags+=p
    __firedrill_send command "$1" "$place" "$flags" "$BASH_COMMAND" && [[ -z $FIREDRILL_BASTION$FIREDRILL_JOB ]] && builtin read -r -u 250 frame
    return 0
}

# __firedrill_piped FILE LINE WORDS reports whether a command follows a "|". Then the command before it still runs.
__firedrill_piped() {
    local lines
    builtin mapfile -t -s $(($2 > 2 ? $2 - 2 : 0)) -n 2 lines <"$1" || builtin mapfile -t -s $(($2 > 2 ? $2 - 2 : 0)) -n 2 lines <"/opt/runbook/$1"
    [[ ${lines[*]} == *[^\|]\|*([\&\\[:space:]])"${3%% [0-9<>&]*}"* ]]
}

# Only the runbook's own files are traced, and sudo has closed the descriptors.
if [[ -e /dev/fd/251 && -z ${BASH_EXECUTION_STRING-} && -f $0 && ($0 != /* || $0 == /opt/runbook/* || $0 == /usr/local/lib/firedrill/page) ]]; then
    __firedrill_command='' __firedrill_place='' __firedrill_untrace=''
    if [[ -n ${FIREDRILL_AT-} && /dev/stdin -ef /dev/null ]]; then # a script that the runbook starts in the background
        builtin export FIREDRILL_JOB=1
    fi
    builtin set -T
    builtin trap '{ __firedrill_trace "$?" "$_"; [[ -z $__firedrill_untrace ]] || { __firedrill_untrace=$_; builtin set +T; builtin : "$__firedrill_untrace"; __firedrill_untrace=; }; } 2>/dev/null' DEBUG
fi
