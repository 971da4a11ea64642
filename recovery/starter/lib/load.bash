# Loads the library of firedrill's starter runbooks, and your facts.
#
# Do not edit this directory, because "firedrill runbook update" replaces it. Your settings and hooks belong in ../facts.bash.
# The files in host/ run on the etcd hosts. The others run on the operator's machine, and must also work with the programs of macOS.
# shellcheck source-path=SCRIPTDIR disable=SC1091

if ((BASH_VERSINFO[0] * 100 + BASH_VERSINFO[1] < 404)); then
    echo "error: this script needs bash 4.4 or later, but runs in $BASH_VERSION. On macOS, run: brew install bash" >&2
    exit 1
fi
shopt -s inherit_errexit

library=${BASH_SOURCE[0]%/*}
source "$library/defaults.bash"
source "$(dirname "$library")/facts.bash" # not lib/.., because lib may be a link into the directory of another cluster
source "$library/common.bash"
source "$library/database.bash"
source "$library/users.bash"
source "$library/run.bash"
source "$library/stopped.bash"
source "$library/jobs.bash"
source "$library/remote.bash"
source "$library/ownership.bash"
source "$library/inspect.bash"
source "$library/requirements.bash"
source "$library/advice.bash"
source "$library/verify.bash"
source "$library/service.bash"
source "$library/storage.bash"
source "$library/key.bash"
source "$library/snapshot.bash"
source "$library/catalog.bash"
source "$library/archive.bash"
source "$library/sharedfiles.bash"
source "$library/backupjob.bash"
source "$library/readback.bash"
source "$library/source.bash"
source "$library/newer.bash"
source "$library/authentication.bash"
source "$library/repetition.bash"
source "$library/newcluster.bash"
source "$library/patroni.bash"
source "$library/patroninodes.bash"
source "$library/patronicheck.bash"
source "$library/patronisettings.bash"
source "$library/patroniprimary.bash"
source "$library/resume.bash"
source "$library/rollback.bash"
source "$library/listing.bash"
source "$library/targets.bash"
source "$library/join.bash"
source "$library/compare.bash"
source "$library/quota.bash"

# host_library prints the code that a host receives with each step. Nothing is installed there.
host_library() {
    cat "$library/common.bash"
    cat "$library/database.bash"
    cat "$library/users.bash"
    cat "$library/host/record.bash"
    cat "$library/host/inspect.bash"
    cat "$library/host/probe.bash"
    cat "$library/host/settings.bash"
    cat "$library/host/certificates.bash"
    cat "$library/host/tools.bash"
    cat "$library/host/service.bash"
    cat "$library/host/kubelet.bash"
    cat "$library/host/apiserver.bash"
    cat "$library/host/docker.bash"
    cat "$library/host/data.bash"
    cat "$library/host/empty.bash"
    cat "$library/host/fit.bash"
    cat "$library/host/archive.bash"
    cat "$library/host/backupjob.bash"
    cat "$library/host/members.bash"
    cat "$library/host/maintenance.bash"
    cat "$library/host/authentication.bash"
    cat "$library/host/stopped.bash"
    cat "$library/host/main.bash"
}
