# bootstrap.sh SOURCE turns the unpacked essential packages into a Debian system, without a network. SOURCE is its line in
# sources.list. The packages are in /setup/essential and /setup/others.
set -eu
export DEBIAN_FRONTEND=noninteractive LC_ALL=C.UTF-8

for dir in doc info locale man; do
    echo "path-exclude=/usr/share/$dir/*" >>/etc/dpkg/dpkg.cfg.d/firedrill
    rm -rf "/usr/share/${dir:?}"/*
done
echo '# UNCONFIGURED FSTAB FOR BASE SYSTEM' >/etc/fstab
printf '#!/bin/sh\nexit 101\n' >/usr/sbin/policy-rc.d
chmod 755 /usr/sbin/policy-rc.d

# age.Dockerfile installs it, so the plan of `firedrill init` needs no mirror.
mkdir -p /usr/share/firedrill
mv /setup/others/age_*.deb /usr/share/firedrill/age.deb

# The scripts of the other packages need the users of base-passwd.
: >/var/lib/dpkg/status
dpkg --install --force-depends --force-unsafe-io /setup/essential/base-passwd_*.deb
dpkg --install --force-depends --force-unsafe-io /setup/essential/*.deb
apt-get install -qy --no-install-recommends -o DPkg::Options::=--force-unsafe-io -o DPkg::Use-Pty=false /setup/others/*.deb

echo "$1" >/etc/apt/sources.list
# A later build gets the mirror's login in a variable, and keeps it in memory: see mirrorArgs in debianimage.go.
cat >/etc/apt/apt.conf.d/firedrill <<'CONFIG'
APT::Update::Pre-Invoke { "printenv FTP_PROXY | grep '^machine ' >/dev/shm/apt-auth.conf || rm -f /dev/shm/apt-auth.conf"; };
Dir::Etc::netrc "/dev/shm/apt-auth.conf";
CONFIG

rm -rf /setup /usr/sbin/policy-rc.d /usr/bin/sh.distrib /var/cache/apt/*.bin /var/log/apt/* /var/log/*.log
find /run -mindepth 1 -maxdepth 1 ! -name lock -exec rm -rf {} + || true # an engine may mount files there
# Each machine makes its own identity.
rm -f /etc/ssh/ssh_host_* /etc/machine-id /var/lib/dbus/machine-id
: >/etc/machine-id
