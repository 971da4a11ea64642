# host.sh makes Debian boot quickly in a container.
set -eu

id etcd >/dev/null 2>&1 || useradd --system --user-group --home-dir /var/lib/etcd --shell /usr/sbin/nologin etcd
install -d -o etcd -g etcd -m 700 /var/lib/etcd
usermod --append --groups systemd-journal ops

# These units need a real machine, or only take time.
systemctl --quiet mask getty.target console-getty.service timers.target kmod-static-nodes.service ldconfig.service \
    systemd-journald-audit.socket e2scrub_reap.service modprobe@.service proc-sys-fs-binfmt_misc.automount dev-hugepages.mount \
    sys-fs-fuse-connections.mount sys-kernel-config.mount sys-kernel-debug.mount sys-kernel-tracing.mount
for name in logind sysctl binfmt modules-load random-seed remount-fs pstore firstboot sysusers timesyncd \
    journal-catalog-update update-done update-utmp update-utmp-runlevel machine-id-commit tmpfiles-setup-dev; do
    systemctl --quiet mask "systemd-$name.service"
done
# Generators run at each boot and reload. A link to /dev/null masks one: see systemd.generator(7).
mkdir -p /etc/systemd/system-generators
for generator in /lib/systemd/system-generators/*; do
    ln -sf /dev/null "/etc/systemd/system-generators/${generator##*/}"
done
systemctl --quiet set-default multi-user.target

# With an empty file each host makes its own ID, and the boot does not count as the first: see machine-id(5).
: >/etc/machine-id
rm -f /var/lib/dbus/machine-id

mkdir -p /etc/systemd/journald.conf.d
printf '%s\n' '[Journal]' Storage=persistent RateLimitBurst=0 ReadKMsg=no >/etc/systemd/journald.conf.d/90-image.conf

# Runbooks log in hundreds of times. The post-quantum key exchange and the message of the day take most of a login.
printf '%s\n' 'UseDNS no' 'KexAlgorithms -sntrup*' >/etc/ssh/sshd_config.d/90-image.conf
sed -i -E '/pam_(motd|mail|loginuid|keyinit)\.so/d' /etc/pam.d/sshd
