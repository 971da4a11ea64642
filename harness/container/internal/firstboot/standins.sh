# standins.sh follows firstboot.sh. A stand-in is a unit that a runbook can stop, start and reload, and that does nothing.

# print_stand_in DEPENDENCIES
print_stand_in() {
    cat <<UNIT
[Unit]
Description=%N (a stand-in that does nothing)
$1

[Service]
ExecStart=/bin/sleep infinity
ExecReload=/bin/true
Restart=always

[Install]
WantedBy=multi-user.target
UNIT
}

# enable_stand_in UNIT
enable_stand_in() {
    print_stand_in "" >"/usr/lib/systemd/system/$1"
    systemctl --quiet --root=/ enable "$1"
}

# prepare_stand_in DIR/UNIT PROGRAM DEPENDENCIES DROP-IN... writes a unit's stand-in into that directory, and installs it if
# the host lacks the program. The unit's own files stay, because a runbook may edit them.
prepare_stand_in() {
    dir=$1 name=${1##*/} program=$2
    mkdir -p "$dir/$name.d"
    print_stand_in "$3" >"$dir/$name"
    shift 3
    for drop_in; do
        ln -s /dev/null "$dir/$name.d/$drop_in"
    done
    if [ -n "$program" ]; then
        ! command -v -- "$program" >/dev/null || return 0
    elif [ -e "/etc/systemd/system/$name" ] || [ -e "/usr/lib/systemd/system/$name" ]; then
        return 0 # the image has the unit
    fi
    cp -r "$dir/." /etc/systemd/system.control # first in the "Unit File Load Path" of systemd.unit(5)
}
