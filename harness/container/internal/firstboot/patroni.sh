# patroni.sh follows firstboot.sh. It prepares a host for Patroni.

# link_postgres DIR links DIR to the programs of the image's PostgreSQL.
link_postgres() { ln -sfn "$(printf '%s\n' /usr/lib/postgresql/*/bin | tail -n 1)" "$1"; }

# link_program PATH TARGET provides a program at the path where the user's node has it.
link_program() {
    [ ! -e "$1" ] || return 0
    mkdir -p "${1%/*}"
    ln -s "$2" "$1"
}

# prepare_database USER DIR. Patroni renames the directory if it cannot fill it, so a new parent belongs to the user too.
prepare_database() {
    ! is_missing passwd "$1" || add_user "$1" --system --shell /bin/bash
    [ -d "${2%/*}/" ] || install -d -o "$1" "${2%/*}"
    install -d -o "$1" -m 700 "$2"
}
