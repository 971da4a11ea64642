# A real host: Debian with systemd, sshd and the usual tools. finish.sh adds firedrill and etcd.
ARG BASE
FROM $BASE
LABEL firedrill.image=built
ENV container=docker LANG=C.UTF-8
USER root
ARG PACKAGES="systemd systemd-sysv dbus openssh-server openssh-client sudo acl python3 python3-yaml procps psmisc lsof iproute2 iptables nftables iputils-ping netcat-openbsd curl wget ca-certificates openssl jq rsync xz-utils file gettext-base bsdextrautils less nano vim-tiny tmux net-tools"
COPY common.sh host.sh /setup/
RUN sh /setup/common.sh $PACKAGES && sh /setup/host.sh && rm -r /setup
