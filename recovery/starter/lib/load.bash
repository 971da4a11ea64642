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
source "$library/run.bash"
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
source "$library/backupjob.bash"
source "$library/source.bash"
source "$library/newer.bash"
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
    cat "$library"/{common,database}.bash
    cat "$library"/host/{record,inspect,probe,settings,certificates,tools,service,kubelet,apiserver,docker}.bash
    cat "$library"/host/{data,empty,fit,archive,backupjob,members,maintenance,main}.bash
}
