# What backup.sh and restore.sh both know about the place of the backups.

# names_in_s3 reduces the output of "aws s3 ls" to the names of the objects.
names_in_s3() { sed -E 's/^([^ ]+ +){3}//'; }

# parse_archive_name NAME reads etcd-TIME-rREVISION-CLUSTER_ID-HOST.tar.age. Version 4 of the job has no revision, and 3 no ID either.
parse_archive_name() {
    [[ $1 =~ ^etcd-([0-9]{8}T[0-9]{6}Z)-((r([1-9][0-9]{0,17})-)?([0-9a-f]{16})-)?(.+)\.tar\.age$ ]] || return
    archive_time=${BASH_REMATCH[1]} archive_revision=${BASH_REMATCH[4]} archive_cluster=${BASH_REMATCH[5]} archive_host=${BASH_REMATCH[6]}
}

# archives_of HOST [CLUSTER_ID] selects a host's archives from a list of names. The oldest comes first.
archives_of() {
    local name archive_time archive_revision archive_cluster archive_host
    while IFS='' read -r name; do
        parse_archive_name "$name" || continue
        [[ $archive_host != "$1" || $archive_cluster != "${2-$archive_cluster}" ]] || echo "$name"
    done | sort
}
