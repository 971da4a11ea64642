# mounts.sh follows firstboot.sh on a host with mount points, which the boot has already made.

own() { chown "${user:?}:${group:?}" "$@"; }

# own_if_empty DIR gives etcd's user a directory that firstboot.sh would have created for it.
own_if_empty() { [ ! -d "$1" ] || [ -n "$(ls -A "$1")" ] || own "$1"; }

add_lost_and_found() { install -d -m 700 "$1/lost+found"; }

# keep_mounted DIR... makes umount fail for these directories. They have no disk that could be taken away, formatted or
# mounted again, so a runbook that tries is inconclusive.
keep_mounted() {
    printf '%s\n' "$@" >/usr/lib/firedrill-mount-points
    install -D /usr/bin/umount /usr/lib/firedrill-util-linux/umount
    rm /usr/bin/umount
    cat >/usr/bin/umount <<'END'
#!/bin/sh
for word; do
    if /usr/bin/realpath -q -- "$word" | /usr/bin/grep -qxFf /usr/lib/firedrill-mount-points; then
        echo "umount: $word: permission denied: a drill cannot unmount etcd's disk" >&2
        exit 32
    fi
done
exec /usr/lib/firedrill-util-linux/umount "$@"
END
    chmod 755 /usr/bin/umount
}
