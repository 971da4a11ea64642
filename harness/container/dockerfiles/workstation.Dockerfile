# The workstation: Debian with ssh, Ansible and Python. finish.sh adds firedrill and etcd's tools.
ARG BASE
FROM $BASE
LABEL firedrill.image=built
ENV container=docker LANG=C.UTF-8
USER root
ARG PACKAGES="openssh-client sudo ansible-core python3 python3-yaml python3-paramiko procps iproute2 iputils-ping netcat-openbsd curl wget ca-certificates openssl jq rsync xz-utils file gettext-base bsdextrautils less nano vim-tiny tmux net-tools"
COPY common.sh /setup/
# The workstation has no user namespace, so a user of the engine's machine with the same ID as one of its processes could read
# the backups through /proc. Its users get IDs from a range that systemd's UIDS-GIDS.md lists as unused, instead of 1000.
RUN sed -i -E 's/^UID_MIN.*/UID_MIN 60800/; s/^UID_MAX.*/UID_MAX 61000/' /etc/login.defs && sh /setup/common.sh $PACKAGES && rm -r /setup
