# The settings of the backup job, and its snapshot.

# This file exists only if the last run has succeeded, and has its time. Unlike the state of the service, it outlasts a reboot.
success_file=/var/lib/etcd-backup.succeeded
# This one has the time and the name of the last archive, even after a failure.
last_backup_file=/var/lib/etcd-backup.last

# A disk that has become read-only must not prevent a backup. record_success reports it.
forget_success() { rm -f "$success_file" || true; }

# record_backup NAME
record_backup() { echo "$destination/$1" >"$last_backup_file" || true; }

record_success() { touch "$success_file" || die "the backup is saved, but $success_file cannot be written"; }

# read_job_settings FILE...
read_job_settings() {
    local file key program
    export LC_ALL=C
    keep=28 keep_days=7 timeout=1800 work_dir=/var/cache require_mount=yes extra_files=()
    for file; do
        [[ -f $file ]] || die "$file is missing: install the backup job again"
        # shellcheck disable=SC1090
        source "$file"
    done
    [[ $file == /etc/* ]] || file=backup.conf # in a test, the user must correct the original
    export_variables_of /etc/etcd-backup.env
    destination=${destination%/} db=$data_dir/member/snap/db etcd_user=$ETCDCTL_USER
    forget_etcdctl_variables

    [[ $destination == /?* || $destination == s3://?* ]] || die "set destination in $file to a mounted directory, or to s3://BUCKET/PREFIX"
    [[ $keep =~ ^([1-9][0-9]{0,5}|all)$ ]] || die "keep in $file must be a number from 1 to 999999, or all, but is '$keep'"
    [[ $keep_days =~ ^[1-9][0-9]{0,3}$ ]] || die "keep_days in $file must be a number from 1 to 9999, but is '$keep_days'"
    [[ $work_dir == /* && -d $work_dir ]] || die "work_dir in $file must be an existing directory, but is '$work_dir'"
    [[ $auth != password || $etcd_user == *:* ]] || die "etcd requires a login with the role root: set ETCDCTL_USER in /etc/etcd-backup.env"
    for program in age curl flock gzip sha256sum tar; do
        command -v "$program" >/dev/null || die "$program is missing: install it"
    done

    recipients=()
    for key in $public_keys; do
        [[ $key == age1* ]] || die "each of public_keys in $file must begin with age1. Never put the private key on a node."
        recipients+=(--recipient "$key")
    done
    ((${#recipients[@]})) || die "set public_keys in $file to the public key that age-keygen has printed"
    age "${recipients[@]}" </dev/null >/dev/null || die "age does not accept public_keys in $file"
}

# The unit does not name this file, because an import of the node would then copy it.
export_variables_of() {
    [[ -e $1 ]] || return 0
    set -a
    # shellcheck disable=SC1090
    source "$1"
    set +a
}

# begin_backup also removes what a killed run has left.
begin_backup() {
    umask 077
    exec 9>/run/etcd-backup.lock
    flock --nonblock 9 || die "another backup is running on this host"
    stamp=$(date -u +%Y%m%dT%H%M%SZ)
    staging_dir=$work_dir/etcd-backup.tmp
    trap 'rm -rf "$staging_dir"; discard_unfinished_files' EXIT
    rm -rf "$staging_dir"
    mkdir "$staging_dir"
}

# A member without quorum may have old data, which would pass for the newest backup. An election gets a few seconds.
require_quorum() {
    local deadline=$((SECONDS + 5))
    while observe && [[ $state == no-quorum ]] && ((SECONDS < deadline)); do sleep 0.5; done
    [[ -z $conflict ]] || die "$conflict in /opt/etcd-backup/facts.bash"
    [[ $state == serving ]] || die "etcd on $host does not serve ($state), so no backup was taken here"
    read_alarms
    [[ $alarms != *CORRUPT* ]] || die "etcd has the alarm CORRUPT, so no backup was taken"
}

find_tools() {
    local tool
    tools_dir=$staging_dir is_claimed=yes restores_data=yes
    install_tools
    for tool in etcdctl "$(needed_tool)"; do
        has_tool "$tool" || die "${!tool:-$tool} is missing: install it from etcd's release, and check its path in /opt/etcd-backup/facts.bash"
    done
}

# restore.sh and rebuild.sh give a cluster a new ID, so a copy has other names for its files than the original.
read_cluster_id() {
    local output
    if ! output=$(run_etcdctl 10 member list --write-out json 2>&1) || [[ ! $output =~ \"cluster_id\":([0-9]+) ]]; then
        die "cannot read the cluster's ID: ${output##*$'\n'}"
    fi
    printf -v cluster_id %016x "${BASH_REMATCH[1]}"
}

# identify_machine sets machine. A cloned disk has the original's machine ID, but its firmware has a different UUID. The hash is
# there because machine-id(5) calls the ID confidential.
identify_machine() {
    machine=$({ echo etcd-backup; cat /etc/machine-id /sys/class/dmi/id/product_uuid 2>/dev/null || true; } | sha256sum)
    machine=${machine:0:12}
}

# save_snapshot leaves room for etcd, which may use the same disk.
save_snapshot() {
    local needed free output copies=1
    ! is_in_s3 || copies=2
    needed=$((copies * $(mebibytes "$(stat -Lc %s "$db")") + 256))
    free=$(($(df -B 1M --output=avail "$staging_dir" | tail -n 1)))
    ((free >= needed)) || die "the snapshot needs $needed MiB free in $work_dir, which has $free: free some space, or set work_dir"
    output=$(run_etcdctl "$timeout" snapshot save "$staging_dir/snapshot.db" 2>&1) || die "cannot save a snapshot: ${output##*$'\n'}"
}

# A snapshot ends with the SHA-256 sum of the rest, which etcdctl does not compare (client/v3/snapshot/v3_snapshot.go).
# That sum also matches if the member's disk has damaged a page. "snapshot status" reads all pages.
verify_snapshot() {
    local file=$staging_dir/snapshot.db stated computed output
    stated=$(tail -c 32 "$file" | od -An -v -tx1 | tr -d ' \n')
    computed=$(head -c -32 "$file" | sha256)
    [[ $stated == "${computed%% *}" ]] || die "the snapshot does not match its checksum: check the disk of $work_dir"
    if ! output=$(run_snapshot_tool snapshot status "$file" --write-out json 2>&1) || [[ $output != *'"revision":'* ]] || ! read_database "$file"; then
        { grep -Em 1 '^(Error|panic|fatal)' <<<"$output" || tail -n 1 <<<"$output"; } | cut -c 1-300 >&2
        die "the snapshot cannot be read, so no backup was taken. If the data of $host is damaged, run: replace-member.sh $host"
    fi
    if ((db_revision == 1)) && list_destination | grep -x 'etcd-.*\.tar\.age' | grep -v Z-r1- >/dev/null; then
        die "etcd has no data, unlike its earlier backups, so none was taken. Restore the data, or give a new cluster its own destination."
    fi
}

# openssl uses the processor's instructions for SHA-256, unlike many builds of sha256sum.
sha256() { if command -v openssl >/dev/null; then openssl dgst -sha256 -r; else sha256sum; fi; }
