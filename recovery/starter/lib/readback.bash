# The last part of --check, which reads each member's newest archive as a restore would. It can take long.

has_archives_to_read='' # check_backup_job sets it

# read_newest_archives adds a problem for each archive that is damaged, or needs a different key.
read_newest_archives() {
    local host archive
    [[ $has_archives_to_read ]] || return 0
    if [[ -z $has_found_keys ]]; then
        report_unread "No archive was read, because $(describe_missing_key)."
        return
    fi

    for host in "${hosts[@]}"; do
        if choose_newest_archive "$host"; then
            read_archive_back "$host" "$archive"
        else
            report_unread "No archive of $host was read, because the destination lists none: run 'systemctl start etcd-backup' there."
        fi
    done
    echo
}

describe_missing_key() {
    if ! command -v age >/dev/null; then
        echo "this machine lacks age: install it"
    elif [[ -e $age_identity ]]; then
        echo "$age_identity is unreadable, or protected by a passphrase: pass the private key as --age-identity"
    else
        echo "$age_identity is missing: pass the private key as --age-identity"
    fi
}

# read_archive_back HOST ARCHIVE fetches the archive before it opens it, because a failed download says nothing about its content.
read_archive_back() {
    local file=$scratch/fetched.tar.age counts_keys key_prefix=no-key-is-counted
    [[ $2 == s3://* ]] || is_on_host "$2" || file=$2
    echo "Reading $2."
    if ! fetch_archive "$2" "$file" 2>"$scratch/fetch.errors"; then
        report_unread "The newest archive of $1 was not read: $(tail -n 2 "$scratch/fetch.errors" | sed 's/^error: //' | tr '\n' ' ')"
        return
    fi

    counts_keys=$(command -v perl) || true
    try_backup "$file"
    rm -f "$scratch"/{fetched.tar.age,older.facts}
    if [[ $backup_error ]]; then
        add_problem "$1" "its newest archive cannot be restored: ${backup_error//"$file"/"$2"}"
    else
        echo "Its snapshot is complete."
    fi
}

# fetch_archive ARCHIVE FILE only reads through an archive that is a file on this machine, so that it needs no room for a copy.
fetch_archive() (
    trap stop_jobs EXIT
    if [[ $1 == s3://* ]]; then
        run_aws s3 cp --only-show-errors "$1" "$2" || die "Check the storage, and your access to $1."
    elif is_on_host "$1"; then
        read_on_host "$1" "$2" cat
    else
        run_here /dev/null /dev/null cat -- "$1" || die "Check the storage, and your access to $1."
    fi
)

# report_unread TEXT writes to standard error, so that cron sends mail.
report_unread() {
    if [[ $warn_of_unread_archives == no ]]; then
        echo "$1"
    else
        warn "${1% } To turn this warning off, set warn_of_unread_archives=no in the facts."
    fi
}
