# The entry point on a host. The files of this directory run there as root, with bash 4.2 or later, and may use GNU's programs.
# A function reports to the operator's machine with lines of the form "KEY VALUE" on standard output.

# report VARIABLE...
report() {
    local variable
    for variable; do echo "$variable ${!variable}"; done
}

# A problem prevents a recovery. A defect does not, but it fails --check and the verification. A warning fails nothing.
problem() { echo "problem $*"; }
defect() { echo "defect $*"; }
warning() { echo "warning $*"; }
note() { echo "note $*"; }

# start_problem TEXT is about etcd's next start.
start_problem() { if [[ $restarts_etcd ]]; then problem "$@"; else defect "$@"; fi; }

# retry SECONDS COMMAND... shows the output of only the last attempt, and only if that fails.
retry() {
    local deadline=$((SECONDS + $1)) output
    until output=$("${@:2}" 2>&1); do
        if ((SECONDS >= deadline)); then
            echo "$output" >&2
            return 1
        fi
        sleep 0.5
    done
}

# run_command COMMAND... is for hooks. A daemon that one starts does not belong to the run.
run_command() { env -u ETCD_RECOVERY_RUN "$@"; }

# use_facts_of HOST turns each fact into a plain variable.
use_facts_of() {
    local variable
    for variable in name peer_url client_url "${host_facts[@]}"; do
        read_fact "$variable" "$1"
        unset "$variable"
        printf -v "$variable" %s "$fact"
    done
    [[ $data_dir == /?* ]] || die "data_dir must be an absolute path, but is '$data_dir'"
    db=$data_dir/member/snap/db
    log_dir=${wal_dir:-$data_dir/member/wal}
}

# host_main FUNCTION ARGUMENT... is the last text that a host receives, so nothing runs if the connection breaks before it.
host_main() {
    set -eo pipefail
    export LC_ALL=C
    export -n TMPDIR
    TMPDIR=/run # bash keeps here-strings in temporary files, and the disk may be full
    use_facts_of "$host"
    [[ $1 == run_command ]] || forget_etcdctl_variables
    [[ -z $is_claimed ]] || require_owner "$run_id"
    "$@"
}
