#!/usr/bin/env bash
# Usage: replace-member.sh [OPTION...] HOST[,HOST...] [NEW_HOST[,NEW_HOST...]]
#
# Replaces the lost or corrupt member on HOST with an empty one, while the others keep serving. It also adds a host that a restore
# has left out. The member joins as a learner, which has no vote, so a failure does not cost quorum. Old data is moved aside.
# If HOST was reinstalled, it gets its settings and certificates from its newest archive of backup.sh.
# NEW_HOST is a machine with another name that takes the place of HOST. It needs etcd, its certificates and its own URLs.
# The host keeps initial-cluster-state=existing, so that it cannot bootstrap a cluster of its own.
# If etcd requires a password, set ETCDCTL_USER=NAME:PASSWORD.
#
#   --archive FILE      an archive for empty machines, instead of their newest. It has the forms of restore.sh's SNAPSHOT.
#   --age-identity FILE the private key for the archives, instead of ~/etcd-backup.key. Repeat it for several keys.
#   --no-backup-job     do not install the backup job on empty machines, and take no backup
#   --without MEMBERS   remove these lost hosts or members, separated by commas, and do not replace them
#   --compare           only compare the members' data, and name those that differ
set -euo pipefail
# shellcheck source-path=SCRIPTDIR source=lib/load.bash
source "$(dirname "$(readlink -f "$0")")/lib/load.bash"

options=(--without --compare --archive --age-identity --no-backup-job)
restarts_etcd=yes

main() {
    local target
    choose_targets "$@"
    begin_recovery
    set_up_empty_hosts

    review_replacement
    require_sound_members
    review_again review_replacement

    stop_targets
    remove_members
    for target in "${joining[@]}"; do
        clear_target "$target"
        add_target "$target"
        start_target "$target"
        promote_target "$target"
    done
    verify_replacement
}

check_requirements() { check_etcd_login "${serving[@]}"; }

run_script "$@"
