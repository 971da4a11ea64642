# A real node: a host with containerd.
ARG BASE
FROM $BASE
USER root
COPY common.sh /setup/
# kubeadm 1.31 refuses to join a node without conntrack.
RUN sh /setup/common.sh containerd runc containernetworking-plugins conntrack && rm -r /setup
