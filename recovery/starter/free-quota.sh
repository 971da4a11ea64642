#!/usr/bin/env bash
# Usage: free-quota.sh [--check]
#
# Lets etcd accept writes again after it has exceeded its quota. It deletes old revisions, but no key. Watchers that are behind must
# read their keys again, and each member pauses while it is defragmented.
# If etcd requires a password, set ETCDCTL_USER=NAME:PASSWORD.
#
set -euo pipefail
# shellcheck source-path=SCRIPTDIR source=lib/load.bash
source "$(dirname "$(readlink -f "$0")")/lib/load.bash"

main() {
    local host
    (($# == 0)) || usage_error "this script takes no argument"
    begin_recovery

    review_quota
    review_again review_quota

    compact
    for host in "${full_hosts[@]}"; do
        defragment "$host"
    done
    disarm
    verify_quota
}

check_requirements() { check_etcd_login "${serving[@]}"; }

run_script "$@"
