# shellcheck shell=bash
# Runs the starter runbooks as an operator would, on the workstation of a kept drill.
set -euo pipefail
[[ -d /.firedrill ]] || { echo "run this only on the workstation of a drill" >&2; exit 1; }

fail() {
    echo "${BASH_SOURCE[-1]}:${BASH_LINENO[-2]}: $*" >&2
    exit 1
}

# at HOSTS COMMAND
at() {
    local host
    for host in $1; do
        command ssh -n -o ControlMaster=auto -o ControlPersist=60 -o ControlPath=/tmp/test-%C "root@$host" "set -e; $2" || return
    done
}

eventually() {
    local deadline=$((SECONDS + 60))
    until "$@" &>/dev/null; do
        ((SECONDS < deadline)) || fail "timed out waiting for: $*"
        sleep 0.2
    done
}

# attempt SCRIPT ARGUMENT... gives the script the words of $answers, and sets status and output.
attempt() {
    status=0
    tr ' ' '\n' <<<"${answers:-yes}" >/tmp/answers
    bash "$@" </tmp/answers &>/tmp/output || status=$?
    output=$(</tmp/output)
    printf '\n$ %s\n%s\n' "$*" "$output"
}

# run STATUS SCRIPT ARGUMENT... requires that exit status.
run() {
    attempt "${@:2}"
    ((status == $1)) || fail "${*:2} exited with $status, want $1"
}

# says PATTERN... and omits PATTERN test the output of the last run.
says() { for pattern; do grep -Eq -- "$pattern" <<<"$output" || fail "the output lacks '$pattern'"; done; }
omits() { ! grep -Eq -- "$1" <<<"$output" || fail "the output has '$1'"; }

# copied SCRIPT prints the path of a copy that has its own library and facts.
copied() {
    local copy
    copy=$(mktemp -d /tmp/copy.XXXXXX)
    cp -r "$1" facts.bash lib "$copy/"
    echo "$copy/$1"
}

# edited SCRIPT SED_SCRIPT prints the path of a copy in which the script, its facts and its library are edited.
edited() {
    local copy before
    copy=$(copied "$1")
    before=$(find "${copy%/*}" -type f -exec cksum {} + | sort)
    find "${copy%/*}" -type f -exec sed -Ei "$2" {} +
    [[ $(find "${copy%/*}" -type f -exec cksum {} + | sort) != "$before" ]] || fail "'$2' does not change $1"
    echo "$copy"
}

# with_facts SCRIPT TEXT prints the path of a copy with more settings.
with_facts() {
    local copy
    copy=$(copied "$1")
    echo "$2" >>"${copy%/*}/facts.bash"
    echo "$copy"
}

# killed_before SCRIPT PATTERN and paused_before print the path of a copy that stops at a line. A paused one goes on at a reply.
killed_before() { edited "$1" "/^ +$2/i kill -KILL \$\$"; }
paused_before() { edited "$1" "/^ +$2/i echo paused; read -r <&3"; }

# begin OPERATOR SCRIPT ARGUMENT... starts a script in a process group of its own. It reads its answers from reply.
declare -A process=() keyboard=()
begin() {
    local descriptor
    rm -f "/tmp/$1.in" "/tmp/$1.out"
    mkfifo "/tmp/$1.in"
    exec {descriptor}<>"/tmp/$1.in"
    set -m
    bash "${@:2}" <&"$descriptor" &>"/tmp/$1.out" &
    set +m
    process[$1]=$! keyboard[$1]=$descriptor
}
reply() { printf '%s\n' "${@:2}" >&"${keyboard[$1]}"; }
reaches() { eventually grep -Eq -- "$2" "/tmp/$1.out"; }

# ends OPERATOR sets status and output.
ends() {
    status=0
    wait "${process[$1]}" || status=$?
    unset 'process[$1]'
    output=$(<"/tmp/$1.out")
    printf '\n$ operator %s\n%s\n' "$1" "$output"
}

end_operators() {
    local operator
    for operator in "${!process[@]}"; do
        kill -KILL -- "-${process[$operator]}" || true
        ends "$operator"
    done
}
trap end_operators EXIT
