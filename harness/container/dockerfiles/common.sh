# common.sh PACKAGE... sets up what hosts and the workstation share. It needs the network only for missing packages.
set -eu

# Default servers have these, and they need none of the user's keys or settings. layout.ServerPrograms lists their programs.
server_packages="bc bind9-dnsutils bind9-host bzip2 cpio lsb-release lz4 time tzdata unzip uuid-runtime zip zstd"
# Without a mirror, a base image may lack these. A drill tells if a runbook calls them.
optional="iptables nftables tmux net-tools conntrack $server_packages"

command -v apt-get >/dev/null || { echo "the base image has no apt-get, so it is not Debian" >&2; exit 1; }
missing=
for package in "$@" $server_packages; do
    [ "$(dpkg-query -Wf '${db:Status-Status}' "$package" 2>/dev/null)" = installed ] || missing="$missing $package"
done
if [ -n "$missing" ]; then
    # shellcheck disable=SC2086 # one word for each package
    if ! { apt-get update -q --error-on=any && DEBIAN_FRONTEND=noninteractive apt-get install -qy --no-install-recommends $missing; }; then
        for package in $missing; do
            case " $optional " in *" $package "*) ;; *) exit 1 ;; esac
        done
    fi
fi
# The full vim would add 40 MB. If a later layer installs it, its higher priority wins.
update-alternatives --quiet --install /usr/bin/vim vim /usr/bin/vim.tiny 10

# Each host gets a copy of /var, so keep it small.
rm -rf /var/lib/apt/lists/* /var/cache/apt/* /var/cache/debconf/*-old /var/lib/dpkg/*-old
[ -L /var/lib/dpkg ] || { mv /var/lib/dpkg /usr/lib/dpkg-database && ln -s /usr/lib/dpkg-database /var/lib/dpkg; }

id ops >/dev/null 2>&1 || useradd --create-home --shell /bin/bash --password '*' ops
echo 'ops ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/ops
chmod 440 /etc/sudoers.d/ops

# Each drill brings its own keys.
rm -f /etc/ssh/ssh_host_*
