# try-etcd.sh fails with the reason unless etcd's programs can run in the image.
set -eu
own=/.firedrill/bin

# See EtcdArchVariable in package realhost.
ETCD_UNSUPPORTED_ARCH=$(uname -m | sed 's/x86_64/amd64/; s/aarch64/arm64/')
export ETCD_UNSUPPORTED_ARCH

fail() { echo "$*" >&2; exit 1; }

# try PROGRAM ARGUMENT sets $said to the program's output, or says why the program cannot run.
try() {
    said=$("$own/$1" "$2" 2>&1) && return
    missing=$(ldd "$own/$1" 2>/dev/null | awk '/=> not found/ { printf " %s", $1 }')
    [ -z "$missing" ] || fail "$1 needs libraries that the image lacks:$missing"
    fail "$1 cannot run in the image: $said (it is: $(file -b "$own/$1" | cut -d, -f1-5))"
}

try etcd --version
version=$(echo "$said" | sed -n 's/^etcd Version: //p')
case $version in
    "") fail "etcd --version prints no version of etcd: $said" ;;
    [0-2].* | 3.[0-3].*) fail "etcd has version $version, but --cluster requires 3.4 or later" ;;
esac
try etcdctl version
[ ! -e $own/etcdutl ] || try etcdutl version
