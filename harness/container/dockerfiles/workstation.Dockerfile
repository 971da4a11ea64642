# The workstation: Debian with ssh, Ansible and Python. finish.sh adds firedrill and etcd's tools.
ARG BASE
FROM $BASE
LABEL firedrill.image=built
ENV container=docker LANG=C.UTF-8
USER root
ARG PACKAGES="openssh-client sudo ansible-core python3 python3-yaml python3-paramiko procps iproute2 iputils-ping netcat-openbsd curl wget ca-certificates openssl jq rsync xz-utils file gettext-base bsdextrautils less nano vim-tiny tmux net-tools"
COPY common.sh /setup/
RUN sh /setup/common.sh $PACKAGES && rm -r /setup
