#!/usr/bin/env bash
# Usage: install-backup.sh [OPTION...] [CLUSTER_DIR [HOST...]]
#
# Installs the backup job from the cluster's directory on all hosts, or on those that you name, with the settings in backup.conf.
# First each host takes a test backup with the new job, and your private key must open it. Only then is any job replaced.
# Run it again after each change of the job or its settings. The default directory is the cluster in ../firedrill.yaml.
#
#   --age-identity FILE the private key, instead of ~/etcd-backup.key
set -euo pipefail
# shellcheck source-path=SCRIPTDIR source=lib/load.bash
source "$(dirname "$(readlink -f "$0")")/lib/load.bash"

options=(--age-identity)
backup_settings=$(dirname "$(readlink -f "$0")")/backup.conf

main() {
    local host at
    (($#)) || set -- "$(cluster_of_plan)"
    [[ $1 ]] || usage_error "name the cluster's directory"
    choose_members "${@:2}"
    check_backup_settings
    for host in "${hosts[@]}"; do pack_job "$host" "${1%/}"; done
    echo "The job never removes archives without this cluster's ID, as from an earlier version or before a recovery: delete them yourself."
    connect "${hosts[@]}"
    require_no_problems "${hosts[@]}"
    warn_of_key_change
    timeout=$((timeout > 7200 ? timeout : 7200)) # the limit of etcd-backup.service

    unfinished="No host's job or settings were changed."
    for host in "${hosts[@]}"; do test_job_on "$host"; done
    for at in "${!hosts[@]}"; do
        unfinished="The installation is unfinished on ${hosts[*]:at}."
        install_job_on "${hosts[at]}"
    done
    unfinished=''
    echo "The backup job is installed on ${hosts[*]}. Keep a copy of the private key, and of any earlier one: no backup opens without its key."
}

# cluster_of_plan prints the cluster's directory, or nothing if there is no plan above this script.
cluster_of_plan() (
    cd "${backup_settings%/*}/.." || return
    directory=$(sed -n 's/^cluster: *//p' firedrill.yaml | sed 's/ *#.*//' | tr -d "\"'\r") || return
    [[ $directory ]] || return
    cd "$directory" && pwd
) 2>/dev/null

# warn_of_key_change precedes the installation, after which no host knows the old keys.
warn_of_key_change() {
    local host old new
    new=$(backup_setting public_keys | tr -s ' ' '\n' | sort)
    try_step "${hosts[*]}" report_backup_job || true
    for host in "${hosts[@]}"; do
        old=${seen[$host,public_keys]:-}
        [[ $old && $(tr -s ' ' '\n' <<<"$old" | sort) != "$new" ]] || continue
        warn "The key changes, but the backups so far are encrypted to $old. Keep the old private key until they are deleted." \
            "To use both, pass each as --age-identity, or append the old one to ~/etcd-backup.key."
    done
}

choose_members() {
    local host
    for host; do is_among "$host" "${hosts[@]}" || die "$host is not one of ${hosts[*]}"; done
    (($# == 0)) || hosts=("$@")
}

# The job checks the values on each host.
check_backup_settings() {
    [[ -f $backup_settings ]] || die "$backup_settings is missing: copy it from /etc/etcd-backup.conf on a host"
    if grep -qi 'AGE-SECRET-KEY-' "$backup_settings"; then
        die "$backup_settings has a private key, which must not reach the hosts: replace it by the public key, which begins with age1"
    elif ! grep -q '^[^#]*destination=[^#]*/' "$backup_settings" || ! grep -q '^[^#]*age1' "$backup_settings"; then
        die "set destination and public_keys in $backup_settings"
    fi
    command -v age >/dev/null || die "this machine lacks age: install it"
    find_key || die "$age_identity is missing: pass the file with the private key as --age-identity"
}

# pack_job HOST CLUSTER_DIR writes $scratch/HOST.job.tar. A host's own file comes before that in all/.
pack_job() {
    local path file files=$scratch/$1.job
    mkdir -p "$files"
    for path in opt/etcd-backup/{backup.sh,facts.bash} etc/systemd/system/etcd-backup.{service,timer}; do
        file=$2/$1/$path
        [[ -f $file || $path == */facts.bash ]] || file=$2/all/$path
        [[ -f $file ]] || die "$file is missing: name the cluster's directory, or run 'firedrill runbook update'"
        ! grep -Hn REDACTED "$file" >&2 || die "an import has removed a secret: delete these lines, and put it into /etc/etcd-backup.env on the hosts"
        tr -d '\r' <"$file" >"$files/${path##*/}"
    done
    grep -q '^test_job()' "$files/backup.sh" || die "backup.sh in $2 is out of date: run 'firedrill runbook update'"
    tr -d '\r' <"$backup_settings" >"$files/etcd-backup.conf"
    tar -cf "$files.tar" -C "$files" backup.sh facts.bash etcd-backup.{conf,service,timer}
}

test_job_on() {
    echo "$1: taking a test backup."
    send_files "$1" job.tar
    run_on_hosts "$1" test_backup_job "$(host_files_path)"
    ((${#failed_hosts[@]} == 0)) || fail_step "the test backup"

    # age authenticates each 64 KiB before it prints them, so the error about the missing rest does not matter.
    run_age "$scratch/$1.out" "$scratch/beginning.tar" 2>"$scratch/age.errors" || true
    if ! grep -qaF files.tar.gz "$scratch/beginning.tar"; then
        head -n 1 "$scratch/age.errors" >&2
        die "$age_identity does not open the test backup of $1: check public_keys in $backup_settings"
    fi
    echo "$1: the private key opens it."
}

install_job_on() {
    send_files "$1" job.tar
    try_step "$1" install_backup_job "$(host_files_path)" || fail_step "the installation"
    echo "$1: the job is scheduled, and has saved ${seen[$1,saved_as]}"
}

check_requirements() { check_backup_job; }

run_script "$@"
