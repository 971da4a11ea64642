# unconnected.sh SECONDS timed|all ends each `etcdctl snapshot save` that began in the last SECONDS, and has no connection after its
# default --dial-timeout of 2 s. One that is connected may be receiving a large snapshot. With "timed", one that has no
# timeout is only reported: it waits for ever (snapshotSaveCommandFunc in etcdctl 3.4 to 3.7).
PATH=/usr/bin
ps -o pid= -o etimes= -o uid= -o gid= -o args= -C etcdctl | while read -r pid age uid gid args; do
    case $args in *snapshot*save*) ;; *) continue ;; esac
    if [ "$age" -lt 2 ] || [ "$age" -gt "$1" ]; then continue; fi

    # Without CAP_SYS_PTRACE, only a process's own user can see its files.
    as_owner() { setpriv --reuid "$uid" --regid "$gid" --keep-groups "$@"; }
    open=$(as_owner find "/proc/$pid/fd" -type l -printf '%l\n') || continue
    # State 01 is TCP_ESTABLISHED, and field 10 is the inode (Documentation/networking/proc_net_tcp.rst in Linux).
    established=$(cat "/proc/$pid/net/tcp" "/proc/$pid/net/tcp6" 2>/dev/null | awk '$4 == "01" { print "socket:[" $10 "]" }')
    if [ -n "$established" ] && printf '%s\n' "$open" | grep -qxF "$established"; then continue; fi

    has_timeout() {
        # With a user, the client first logs in, within its dial timeout (newClient in etcd's client/v3/client.go).
        case $args in *--command-timeout* | *--user*) return ;; esac
        as_owner grep -Eqz '^ETCDCTL_(COMMAND_TIMEOUT|USER)=.' "/proc/$pid/environ" || pgrep -f '^([^ ]*/)?timeout .*snapshot.*save' >/dev/null
    }
    is_wrapped() {
        ancestor=$pid
        while ancestor=$(ps -o ppid= -p "$ancestor" | tr -d ' ') && [ "${ancestor:-0}" -gt 1 ]; do
            [ "$(ps -o comm= -p "$ancestor")" != timeout ] || return 0
        done
        return 1
    }
    if [ "$2" = timed ] && ! has_timeout; then
        echo blocked
        if is_wrapped; then echo wrapped; fi
        continue
    fi

    # etcdctl removes this file when it fails, but not after a signal (Save in etcd's client/v3/snapshot).
    part=$(printf '%s\n' "$open" | grep '\.part$')
    [ -z "$part" ] || as_owner rm -f "/proc/$pid/root$part"
    kill "$pid" && echo killed
done
