# Small functions for both the operator's machine and the hosts.

die() {
    echo "error: $*" >&2
    exit 1
}

# is_among WORD WORD...
is_among() { [[ $1 && $1 != *' '* && " ${*:2} " == *" $1 "* ]]; }

# overlap WORDS WORDS reports whether two lists have a word in common.
overlap() {
    local word
    for word in $1; do
        if is_among "$word" "$2"; then return 0; fi
    done
    return 1
}

# host_files_path prints the directory in which a host keeps uploaded files, until they are installed.
host_files_path() { echo "/run/etcd-recovery-$run_id"; }

# flush FILE... Without -d, the sync of uutils waits for all file systems, and reports no error. GNU's has that option since 8.24.
flush() { sync -d "$@" || { [[ $(sync --help) != *--data* ]] && sync; }; }

mebibytes() { echo $((($1 + 1048575) / 1048576)); }

# read_fact NAME HOST sets fact. A plain value overrides an array, and a new host has the facts of the one that it replaces.
read_fact() {
    local entry
    for entry in "$1[0]" "$1[$2]" "$1[${predecessor[$2]:-$2}]"; do
        if [[ ${!entry+set} ]]; then
            fact=${!entry}
            return 0
        fi
    done
    die "the fact $1 has no entry for $2: add it"
}

# describes_machine PATH. An archive has such a file if a container mounts it, but a machine keeps its own.
describes_machine() { is_among "$1" /etc/{passwd,group,shadow,gshadow,machine-id,fstab}; }
