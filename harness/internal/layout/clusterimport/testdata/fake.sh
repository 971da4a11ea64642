#!/bin/sh
# This is ssh, and each program of a node, by the name of its link. A node is a directory below $NODES, and its
# directory "says" has the answers of programs. Only root can read a path with "closed" in it.
fakes=${0%/*} program=${0##*/} PATH=/usr/bin:/bin
says() { cat "$root/says/$1" 2>/dev/null; }

case $program in
ssh)
    echo "$*" >>"$NODES/logins"
    shift $(($# - 2))
    export root="$NODES/${1##*@}"
    [ -d "$root" ] || { echo "ssh: Could not resolve hostname $1" >&2; exit 255; }
    echo 'Welcome!'
    cd "$NODES" && PATH=$fakes LC_ALL=C /bin/sh | tee -a "$NODES/sent"
    ;;
sudo)
    ! says sudo >&2 || exit 1
    echo 'sudo: unable to resolve host' >&2
    shift
    if [ "$1" = -u ]; then # it asks whether this user can read the last argument
        user=$2
        shift $(($# - 1))
        if [ "$1" = "$(says "unreadable-by-$user")" ]; then echo no; else echo yes; fi
        exit
    fi
    PATH=$fakes is_root=1 "$@"
    ;;
uname) says uname || echo "${root##*/}" ;;
id) says id || echo admin ;;
hostname) says hostname ;;
printenv) if [ "$1" = PATH ]; then says "path${is_root:+-of-root}" || echo; else says printenv; fi ;;
pgrep) case $1 in -a) says cron ;; -f) says patronis ;; *) says pgrep ;; esac ;;
getent) says "address-of-$2" ;;
systemctl) says "$1-${5-}" || says "$1" ;;
docker)
    [ -n "${is_root-}" ] || { echo 'permission denied while trying to connect to the Docker daemon socket' >&2; exit 1; }
    case "$2 $3" in *RestartPolicy*) says restart ;; -f*) says labels ;; *) says inspect ;; esac
    ;;
findmnt) says mounts ;;
curl | env)
    if [ -e "$root/says/real" ]; then # it has the loopback address of the test's etcd, whose name is a
        echo "$*" >>"$NODES/arguments"
        for arg; do
            shift
            case $arg in /*) [ ! -e "$root$arg" ] || arg=$root$arg ;; esac
            set -- "$@" "$arg"
        done
        [ "$program" != curl ] || set -- "$@" --connect-to "a::$(says real):"
        exec "$program" "$@"
    fi
    shift $(($# - 1))
    says "${1##*/}"
    ;;
*)
    [ "$program" != find ] || [ "$2" != "$(says unreadable)" ] || exit 0
    if [ -e "$root/says/wording" ] && [ -z "${is_reworded-}" ]; then # a sed script for the error messages
        { message=$(is_reworded=1 "$0" "$@" 2>&1 >&3); } 3>&1 && exit
        echo "$message" | sed -f "$root/says/wording" >&2
        exit 1
    fi
    for arg; do
        shift
        case $arg in /*closed*) [ -n "${is_root-}" ] || { echo "$program: $arg: Permission denied" >&2; exit 1; } ;; esac
        case $arg in /^*) ;; /*) arg=$root$arg ;; esac
        set -- "$@" "$arg"
    done
    [ "$program" = realpath ] || [ "$program" = find ] || exec "$program" "$@"
    paths=$("$program" "$@") && printf '%s\n' "$paths" | sed "s|^$root||"
    ;;
esac
