# What backup.sh and restore.sh both know about the place of the backups.
# shellcheck disable=SC2034,SC2154 # the files of the library share their variables

run_s3() { aws ${s3_endpoint:+--endpoint-url "$s3_endpoint"} s3 "$@"; }

# list_directory DIRECTORY|s3://BUCKET/PREFIX prints the names of the files.
list_directory() {
    if [[ $1 == s3://* ]]; then run_s3 ls "$1/" | sed -E 's/^([^ ]+ +){3}//'; else ls -- "$1/"; fi
}

# archives_of HOST selects a host's archives from a list of names. The oldest comes first.
archives_of() {
    local name
    while IFS='' read -r name; do
        [[ ! $name =~ ^etcd-[0-9]{8}T[0-9]{6}Z-"$1"\.tar\.age$ ]] || echo "$name"
    done | sort
}
