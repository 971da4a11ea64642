# firstboot.sh SSH-USERS UNIT USER GROUP PATH... sets a machine up before its first boot. etcd runs as USER, and writes to
# each PATH. Directories end in a slash.
set -eu
logins=$1 unit=$2 user=$3 group=$4
shift 4

is_missing() { case $2 in *[!0-9]*) ! getent "$1" "$2" >/dev/null ;; *) false ;; esac; }

# useradd fails if a group has the name of the new user, as Debian's "operator" has.
add_user() {
    name=$1
    shift
    is_missing group "$name" || set -- --gid "$name" "$@"
    useradd --badname "$@" -- "$name"
}

# useradd(8) limits a name to 32 characters, but a directory service does not.
add_login() {
    short=$1
    [ ${#1} -le 32 ] || short=firedrill-login
    add_user "$short" --create-home --home-dir "/home/$1" --shell /bin/bash --password '*'
    [ "$short" = "$1" ] || sed -i "s/^$short:/$1:/" /etc/passwd /etc/shadow /etc/group /etc/gshadow
}

chmod 700 /root/.ssh
for login in $logins; do
    ! is_missing passwd "$login" || add_login "$login"
    account=$(getent passwd "$login")
    case $account in */nologin | */false) usermod --shell /bin/bash -- "$login" ;; esac
    home=${account%:*} home=${home##*:}
    if [ "$home" != /root ]; then
        mkdir -p "$home"
        cp -rp /root/.ssh "$home"
        chown -R -- "$login:" "$home"
    fi
done

! is_missing group "$group" || groupadd --system -- "$group"
! is_missing passwd "$user" || add_user "$user" --system --home-dir /var/lib/etcd --shell /usr/sbin/nologin
[ -n "$group" ] || group=$(id -g -- "$user" 2>/dev/null || echo "$user")

# Directories that the image has keep their owner, but for the data directory and /var/lib/etcd.
[ $# = 0 ] || install -d -o "$user" -g "$group" -m 700 /var/lib/etcd "$1"
for path; do
    [ -d "${path%/*}/" ] || install -d -o "$user" -g "$group" "${path%/*}"
    [ -e "$path" ] || install -o "$user" -g "$group" -m 644 /dev/null "$path"
done

# The user's Dockerfile may have enabled the unit.
[ -z "$unit" ] || rm -f /etc/systemd/system/*.wants/"$unit"
