# What backup.sh and restore.sh both know about the place of the backups.
# shellcheck disable=SC2034,SC2154 # the files of the library share their variables

# names_in_s3 reduces the output of "aws s3 ls" to the names of the objects.
names_in_s3() { sed -E 's/^([^ ]+ +){3}//'; }

# archives_of HOST selects a host's archives from a list of names. The oldest comes first.
archives_of() {
    local name
    while IFS='' read -r name; do
        [[ ! $name =~ ^etcd-[0-9]{8}T[0-9]{6}Z-"$1"\.tar\.age$ ]] || echo "$name"
    done | sort
}
