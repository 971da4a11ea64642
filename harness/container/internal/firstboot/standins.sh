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

# stand_in_if_absent UNIT PROGRAM DEPENDENCIES DROP-IN... hides a unit behind a stand-in, if the host lacks its program. Its
# files stay, because a runbook may edit them. Without a PROGRAM, the image may have the unit.
stand_in_if_absent() {
    if [ -n "$2" ]; then
        ! command -v -- "$2" >/dev/null || return 0
    elif [ -e "/etc/systemd/system/$1" ] || [ -e "/usr/lib/systemd/system/$1" ]; then
        return 0
    fi
    stand_in=/etc/systemd/system.control/$1 # first in the "Unit File Load Path" of systemd.unit(5)
    mkdir -p "$stand_in.d"
    print_stand_in "$3" >"$stand_in"
    shift 3
    for drop_in; do
        ln -s /dev/null "$stand_in.d/$drop_in"
    done
}
